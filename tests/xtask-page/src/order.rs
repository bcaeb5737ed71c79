//! An order of a module's functions in which each stands behind one that is like it: compression says what it has just seen
//! in fewer bits than what it saw long ago (decision 12).

use std::cmp::Reverse;

/// Functions are compared by the runs of so many bytes that they have in common.
const RUN_BYTES: usize = 6;
/// A run that more functions have tells nothing of any, and would take most of the time.
const SHARERS_MAX: usize = 1_000;
/// Of the runs of the longer one, in thousandths. With fewer in common, the next one of the order that was given does better.
const LIKENESS_MIN: usize = 50;

/// The indexes of all `bodies`. Behind each comes the likest of those that are left, or else the first of them.
pub fn by_likeness(bodies: &[&[u8]]) -> Vec<usize> {
    let mut left = Left::of(bodies);
    let mut order = Vec::with_capacity(bodies.len());
    for first in 0..bodies.len() {
        let mut next = (!left.is_taken[first]).then_some(first);
        while let Some(function) = next {
            left.is_taken[function] = true;
            order.push(function);
            next = left.likest(function);
        }
    }
    order
}

/// Functions that have no place yet.
struct Left {
    is_taken: Vec<bool>,
    /// Of each function: how many different runs it has.
    runs: Vec<usize>,
    /// Of each function: those of `sharers` that it is among.
    shared: Vec<Vec<usize>>,
    /// Of each run that tells something: the functions that have it.
    sharers: Vec<Vec<usize>>,
    /// Of each function: zero, but while `likest` counts.
    in_common: Vec<usize>,
}

impl Left {
    fn of(bodies: &[&[u8]]) -> Self {
        let number = |run: &[u8]| run.iter().fold(0, |number, byte| number << 8 | u64::from(*byte));
        let mut all: Vec<(u64, usize)> = (bodies.iter().enumerate())
            .flat_map(|(function, body)| body.windows(RUN_BYTES).map(move |run| (number(run), function)))
            .collect();
        all.sort_unstable();
        all.dedup();
        let count = bodies.len();
        let (mut runs, mut shared, mut sharers) = (vec![0; count], vec![Vec::new(); count], Vec::new());
        for same in all.chunk_by(|one, other| one.0 == other.0) {
            let functions = same.iter().map(|(_, function)| *function);
            functions.clone().for_each(|function| runs[function] += 1);
            if (2..=SHARERS_MAX).contains(&same.len()) {
                functions.clone().for_each(|function| shared[function].push(sharers.len()));
                sharers.push(functions.collect());
            }
        }
        Self { is_taken: vec![false; count], runs, shared, sharers, in_common: vec![0; count] }
    }

    fn likest(&mut self, to: usize) -> Option<usize> {
        let mut others = Vec::new();
        for run in &self.shared[to] {
            self.sharers[*run].retain(|other| !self.is_taken[*other]);
            for &other in &self.sharers[*run] {
                others.extend((self.in_common[other] == 0).then_some(other));
                self.in_common[other] += 1;
            }
        }
        let weighed = others.into_iter().map(|other| {
            let in_common = std::mem::take(&mut self.in_common[other]);
            (1000 * in_common / self.runs[to].max(self.runs[other]), Reverse(other))
        });
        weighed.max().filter(|(likeness, _)| *likeness >= LIKENESS_MIN).map(|(_, Reverse(other))| other)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_likest_comes_next_and_who_is_like_none_keeps_its_turn() {
        let bodies = ["follower fetches", "", "a leader appends", "follower is fenced", "tiny", "follower fetched"];
        assert_eq!(by_likeness(&bodies.map(str::as_bytes)), [0, 5, 3, 1, 2, 4]);
    }
}
