//! How a test waits for what a cluster does in its own time: it asks again, and says the last answer if it gives up.

use std::{
    fmt::Debug,
    thread::sleep,
    time::{Duration, Instant},
};

/// Several elections of JVMs that share two slow cores with a browser.
const PATIENCE: Duration = Duration::from_secs(120);

/// Asks until the answer is no error. `what` is waited for, as a sentence: "a record is taken".
#[track_caller]
pub fn insist<T, E: Debug>(what: &str, ask: impl FnMut() -> Result<T, E>) -> T {
    match within(PATIENCE, ask) {
        Ok(done) => done,
        Err(why) => panic!("waited in vain until {what}: {why:?}"),
    }
}

/// Asks until the answer is one of which `is_it` holds.
#[track_caller]
pub fn insist_on<T: Debug>(what: &str, mut ask: impl FnMut() -> T, is_it: impl Fn(&T) -> bool) -> T {
    insist(what, || match ask() {
        answer if is_it(&answer) => Ok(answer),
        answer => Err(answer),
    })
}

fn within<T, E>(patience: Duration, mut ask: impl FnMut() -> Result<T, E>) -> Result<T, E> {
    let begun = Instant::now();
    loop {
        let answer = ask();
        if answer.is_ok() || begun.elapsed() >= patience {
            return answer;
        }
        // A short wait is not made long, and a long one keeps no core busy.
        sleep((begun.elapsed() / 4).clamp(Duration::from_millis(1), Duration::from_millis(50)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_answer_that_will_do_is_the_last_asked_for() {
        let mut answers = 1..;
        assert_eq!(insist_on("there are three", || answers.next(), |count| *count >= Some(3)), Some(3));
        assert_eq!(answers.next(), Some(4));
    }

    #[test]
    fn who_gives_up_has_the_last_refusal() {
        let mut refusals = 1..;
        let last = within(Duration::from_millis(5), || Err::<(), _>(refusals.next()));
        assert_eq!(last, Err(Some(refusals.start - 1)));
    }
}
