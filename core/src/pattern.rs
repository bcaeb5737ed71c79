//! Expressions that stand for names: topics that consumers subscribe to (KIP-848), transactional ids that are looked for
//! (KIP-1152). They are RE2's, as Kafka's coordinators read them, and take time in proportion to the name.
//!
//! Differs from RE2: `\Q…\E`, `\C` and classes of Unicode (`\pL`) are not known.

use std::{fmt, sync::Arc};

use regex_lite::{Regex, RegexBuilder};

/// Of an expression as it is kept, and how deep its brackets may lie in each other.
const BYTES_MAX: usize = 1 << 14;
const DEPTH_MAX: u32 = 50;
/// P3: the library keeps room for each group in each state from one match to the next, which may be megabytes.
const GROUPS_KEPT_MAX: usize = 8;

#[derive(Clone)]
pub struct Pattern(Arc<(String, Regex)>);

impl Pattern {
    /// # Errors
    /// What is wrong with it.
    pub fn new(text: &str) -> Result<Self, String> {
        let build = |text: &str| {
            let built = RegexBuilder::new(text).size_limit(BYTES_MAX).nest_limit(DEPTH_MAX).build();
            built.map_err(|why| why.to_string())
        };
        // By itself first: within brackets of ours `a)|(b` would do.
        build(text)?;
        let whole = build(&["^(?:", text, ")$"].concat())?;
        Ok(Self(Arc::new((text.to_owned(), whole))))
    }

    pub fn text(&self) -> &str {
        &self.0.0
    }

    /// Whether it stands for the whole name.
    pub fn matches(&self, name: &str) -> bool {
        let regex = &self.0.1;
        // A clone has room of its own, which goes with it.
        if regex.captures_len() > GROUPS_KEPT_MAX { regex.clone().is_match(name) } else { regex.is_match(name) }
    }
}

impl PartialEq for Pattern {
    fn eq(&self, other: &Self) -> bool {
        self.text() == other.text()
    }
}

impl fmt::Debug for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(f)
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
    fn what_is_no_expression_is_refused() {
        for text in ["(", "a)|(b", "[", "*", "a{2,1}", "a{1000}{1000}", &"(".repeat(1000)] {
            assert!(Pattern::new(text).is_err(), "{text}");
        }
    }

    /// It would not end if all ways to match were tried.
    #[test]
    fn no_expression_takes_long() {
        assert!(!Pattern::new("(a*)*b").unwrap().matches(&"a".repeat(249)));
    }
}
