//! The page's tests in browsers and the long comparisons with Apache Kafka take turns, and the commit says whose it is (decision 49).

use std::str::FromStr;

const TURNS: usize = 4;

/// Modules of `tests/tests/real/with_kafka`, by the turn that has them: about as much work each, and those together that ask
/// the same three nodes of Apache Kafka. What is not named here runs in every turn.
const WITH_KAFKA: [&[&str]; TURNS] = [
    &["cluster::configs", "cluster::moves", "cluster::quorum", "cluster::topics"],
    &["answers::codecs", "assignor", "client_configs", "consumer", "producer"],
    &["cluster::compacted", "cluster::controller", "cluster::kills", "cluster::streams", "cluster::voters", "mixed"],
    &["controller", "coordinator", "leader", "log", "quorum", "transaction_coordinator", "transactions"],
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Turn {
    /// From 1.
    One(usize),
    All,
}

impl Turn {
    /// `commit`: the number of its first digits.
    pub fn of(commit: u32) -> Self {
        Self::One(commit as usize % TURNS + 1)
    }

    /// For people, unless it is the whole.
    pub fn part(self) -> Option<String> {
        let Self::One(number) = self else { return None };
        Some(format!("turn {number} of {TURNS}"))
    }

    /// As `OTTLA_TURN` tells it to the page's tests, which deal their files out themselves.
    pub fn for_the_page(self) -> String {
        match self {
            Self::One(number) => format!("{number}/{TURNS}"),
            Self::All => "1/1".to_owned(),
        }
    }

    /// How the names of those tests with Apache Kafka begin that are of other turns.
    pub fn others_with_kafka(self) -> Vec<String> {
        let others = WITH_KAFKA.iter().zip(1..).filter(|&(_, number)| self != Self::All && self != Self::One(number));
        others.flat_map(|(modules, _)| *modules).map(|module| format!("with_kafka::{module}::")).collect()
    }
}

impl FromStr for Turn {
    type Err = String;

    fn from_str(word: &str) -> Result<Self, String> {
        match word.parse() {
            Ok(number @ 1..=TURNS) => Ok(Self::One(number)),
            _ if word == "all" => Ok(Self::All),
            _ => Err(format!("a turn is a number from 1 to {TURNS}, or \"all\"")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run;

    #[test]
    fn commits_come_to_every_turn_and_each_can_be_asked_for() {
        let named = ["1", "2", "3", "4"].map(|word| word.parse::<Turn>().unwrap());
        assert_eq!([8, 9, 10, u32::MAX].map(Turn::of), named);
        assert_eq!(named.map(Turn::for_the_page), ["1/4", "2/4", "3/4", "4/4"]);
        assert_eq!("all".parse(), Ok(Turn::All));
        assert!(["0", "5", "", "1/4"].iter().all(|word| word.parse::<Turn>().is_err()));
    }

    #[test]
    fn each_module_is_there_and_has_one_turn() {
        let folder = run::root().join("tests/tests/real/with_kafka");
        for module in WITH_KAFKA.into_iter().flatten() {
            assert!(folder.join(module.replace("::", "/") + ".rs").is_file(), "{module}");
            let test = format!("with_kafka::{module}::a_test");
            let has_it = |turn: &Turn| !turn.others_with_kafka().iter().any(|other| test.contains(other));
            assert_eq!((1..=TURNS).map(Turn::One).filter(has_it).count(), 1, "{module}");
            assert!(has_it(&Turn::All), "{module}");
        }
    }
}
