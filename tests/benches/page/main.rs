//! The engine in a browser: its rate beside plain IndexedDB, the time to the first record, its size.
//!
//! `cargo bench -p ottla-tests -- page`. The rows are `web/test/bench`'s; this is their door, which builds the page first.

use ottla_tests::tools;

fn main() {
    let mut words = std::env::args().skip(1).filter(|word| !word.starts_with("--")).peekable();
    if words.peek().is_none() || words.any(|word| word.starts_with("page")) {
        tools::for_bench("page");
    }
}
