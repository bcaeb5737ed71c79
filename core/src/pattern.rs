//! Expressions that stand for names: topics that consumers subscribe to (KIP-848), transactional ids that are looked for
//! (KIP-1152). They are RE2's, as Kafka's coordinators read them, and take time in proportion to the name.
//!
//! Differs from RE2: `\Q…\E`, `\C` and classes of Unicode (`\pL`) are not known. An expression has 200 groups at most, and about
//! 2,000 characters with its repeats written out.

use regex_lite::{Regex, RegexBuilder};

/// Of an expression as it is compiled, and how deep its brackets may lie in each other.
const BYTES_MAX: usize = 1 << 16;
const DEPTH_MAX: u32 = 50;
const GROUPS_MAX: usize = 200;
/// P2: what compiles to little may still be long to read, and it is read with each change of a group.
const TEXT_BYTES_MAX: usize = 2_048;

/// P3: a broker keeps none beyond a turn. The library has room for each group in each state, which may be megabytes.
#[derive(Clone, Debug)]
pub struct Pattern(Regex);

impl Pattern {
    /// # Errors
    /// What is wrong with it.
    pub fn new(text: &str) -> Result<Self, String> {
        let build = |text: &str| {
            let built = RegexBuilder::new(text).size_limit(BYTES_MAX).nest_limit(DEPTH_MAX).build();
            built.map_err(|why| why.to_string())
        };
        // By itself first: within brackets of ours `a)|(b` would do. The whole match counts as a group.
        if text.len() > TEXT_BYTES_MAX || build(text)?.captures_len() > GROUPS_MAX + 1 {
            return Err("it is too long, or has too many groups".to_owned());
        }
        build(&["^(?:", text, ")$"].concat()).map(Self)
    }

    /// Whether it stands for the whole name.
    pub fn matches(&self, name: &str) -> bool {
        self.0.is_match(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_stands_for_whole_names() {
        let matches = |text, topic| Pattern::new(text).unwrap().matches(topic);
        assert!(matches("orders-.*", "orders-eu") && matches("a|orders-eu", "orders-eu"));
        assert!(matches("(?i)ORDERS", "orders") && matches("", ""));
        assert!(!matches("orders", "orders-eu") && !matches("eu", "orders-eu") && !matches("a|b", "ab"));
    }

    #[test]
    fn long_ones_that_people_write_are_taken() {
        let services = Vec::from_iter((0..40).map(|number| format!(r"(prod\.orders\.service-{number}\..*)")));
        for text in [&services.join("|"), "[a-zA-Z0-9._-]{1,249}"] {
            assert!(Pattern::new(text).unwrap().matches("prod.orders.service-39.eu"));
        }
    }

    #[test]
    fn what_is_no_expression_is_refused() {
        for text in [
            "(",
            "a)|(b",
            "[",
            "*",
            "a{2,1}",
            "a{1000}{1000}",
            &"(".repeat(1000),
            &"()".repeat(201),
            &"(?:)".repeat(513),
        ] {
            assert!(Pattern::new(text).is_err(), "{text}");
        }
    }

    /// It would not end if all ways to match were tried.
    #[test]
    fn no_expression_takes_long() {
        assert!(!Pattern::new("(a*)*b").unwrap().matches(&"a".repeat(249)));
    }
}
