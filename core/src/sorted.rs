//! Maps and sets in the order of their keys, and sorting, small as code: what `BTreeMap` and `slice::sort` are to the rest of the
//! world.
//!
//! Each pair of key and value types costs a page about a kilobyte here and ten with `BTreeMap`
//! (`core/decisions/0008-a-sorted-map-of-our-own.md`).

mod map;
mod set;
mod sort;
#[cfg(test)]
mod tests;

pub use map::{Entry, IntoIter, Iter, SortedMap};
pub use set::SortedSet;
pub use sort::{sort, sort_by, sort_by_key};
