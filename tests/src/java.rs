//! What is written for Kafka's own programs to read.

use std::path::Path;

/// A path as a value in a file of properties, which Java reads as Latin-1, and from another working directory.
pub fn path_property(path: &Path) -> String {
    let escaped = |unit: u16| match u8::try_from(unit) {
        Ok(byte @ b' '..=b'~') if byte != b'\\' => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    std::path::absolute(path).as_deref().unwrap_or(path).to_string_lossy().encode_utf16().map(escaped).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn java_is_told_a_whole_path_in_ascii() {
        assert_eq!(path_property(Path::new("/a b/数\\🐞")), r"/a b/\u6570\u005c\ud83d\udc1e");
        assert!(path_property(Path::new("data")).starts_with('/'));
    }
}
