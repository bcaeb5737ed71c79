//! What is told of a world that failed, so that anybody can see it again.

use std::{collections::VecDeque, fmt::Write};

use ottla_core::{
    ids::BrokerId,
    trace::Traced,
    world::{
        World,
        happened::{Happened, What, Who},
        scenario::Scenario,
    },
};

use super::Failure;
use crate::link;

/// All of it, ending with a line break. `again`: what brings it back; `events`: how many are shown of the trace.
pub fn report(name: &str, failure: &Failure, world: &World, again: &str, events: usize) -> String {
    let mut text = String::new();
    // Writing to a text does not fail.
    let _ = writeln!(text, "{name} failed: {failure}");
    let _ = writeln!(text, "  again: {again}");
    for happened in newest(world, events) {
        let _ = writeln!(text, "  {}", line(&happened));
    }
    let _ = writeln!(text, "  see it: {}", link_to(&world.journal()));
    text
}

/// What happened last to brokers and to the world, oldest first. A world keeps little of that, so it is run again.
fn newest(world: &World, count: usize) -> VecDeque<Happened> {
    let (mut newest, mut next) = (VecDeque::new(), 0);
    let mut take_from = |world: &World| {
        let of = |who| world.happened(who).rev().take_while(|happened| happened.number >= next);
        let mut new: Vec<Happened> = of(Who::Broker).chain(of(Who::World)).cloned().collect();
        new.sort_by_key(|happened| happened.number);
        newest.extend(new);
        newest.drain(..newest.len().saturating_sub(count));
        next = world.happened_next();
    };
    let mut again = World::new(world.journal());
    // Not the last step, which may have ended in a panic.
    while again.steps() + 1 < world.steps() && again.step() {
        take_from(&again);
    }
    take_from(world);
    newest
}

fn line(&Happened { number, at, index, ref what }: &Happened) -> String {
    let detail = match what {
        What::Traced(event) => return Traced { at, node: BrokerId(index as i32), number, event: *event }.to_string(),
        What::Fault { command, .. } | What::Script { command } => command,
        What::Phase(phase) => *phase,
        What::Heal | What::Answered { .. } | What::Polled(_) => "",
    };
    format!("{:>12.6}     {:<22} {detail}", at.0 as f64 / 1e6, what.name())
}

/// Where the playground shows it.
pub fn link_to(scenario: &Scenario) -> String {
    match link::write(&scenario.to_string()) {
        Ok(hash) => format!("{}{hash}", link::PLAYGROUND),
        Err(why) => why.to_string(),
    }
}
