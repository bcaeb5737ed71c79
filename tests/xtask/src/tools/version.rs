//! What a program says of its version, as numbers that compare.

/// The first numbers that `said` has, as far as dots join them: 1, 27 and 5 of `go1.27.5`. None, which is older than any, if it
/// has no digit.
pub fn numbers(said: &str) -> Vec<u32> {
    let from = said.trim_start_matches(|c: char| !c.is_ascii_digit());
    let version = from.split(|c: char| !c.is_ascii_digit() && c != '.').next().unwrap_or_default();
    version.split('.').map_while(|number| number.parse().ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_program_says_it_in_its_own_way() {
        assert_eq!(numbers("v26.15.1\n"), [26, 15, 1]);
        assert_eq!(numbers("go1.27rc1"), [1, 27]);
        assert_eq!(numbers("jdk.compiler@25-ea\nexports com.sun.source.doctree"), [25]);
        assert_eq!(numbers("Apache Maven 3.10.3 (4234abdc)\nJava version: 25.0.3"), [3, 10, 3]);
        assert_eq!(numbers("geckodriver 0.37.1 (abc 2026-01-01)"), [0, 37, 1]);
        assert_eq!(numbers("node: not found"), [0; 0]);
    }
}
