//! As even as it can be, and as much as can be stays where it is (`AbstractStickyAssignor`).
//!
//! Where all read the same it is `even`, else `uneven`. Cooperative members keep what they have while they join: what moves
//! is nobody's in this generation, and is given out in the next.

mod even;
mod java;
mod movements;
mod partitions;
mod uneven;

use self::partitions::{Number, Partitions};
use super::{Assigned, Subscriber, Topics, subscriber::Kept};
use crate::{
    client::consumer::NamedPartition,
    sorted::{SortedSet, sort_by_key},
};

/// Of members whose clients do not say in which they got what they have.
const NO_GENERATION: i32 = -1;

pub(super) fn assign(topics: &Topics, subscribers: &[Subscriber], is_cooperative: bool) -> Assigned {
    let partitions = Partitions::new(topics);
    // Members are numbers here, in the order of their ids.
    let mut order: Vec<usize> = (0..subscribers.len()).collect();
    sort_by_key(&mut order, |index| &subscribers[*index].id);
    let members: Vec<&Subscriber> = order.iter().map(|index| &subscribers[*index]).collect();
    let said: Vec<Said> = members.iter().map(|member| said(member, is_cooperative)).collect();
    let turns = java::order(subscribers).into_iter();
    let turns: Vec<usize> = turns.filter_map(|index| order.iter().position(|other| *other == index)).collect();
    let claims = Claims::new(&partitions, (&members, &turns), &said);
    let (mut shares, moving) = match read_the_same(&members) {
        true => even::assign(&partitions, &turns, &claims),
        false => {
            let shares = uneven::assign(&partitions, (&members, &turns), &said, &claims);
            let moving = moving(&partitions, &members, &shares);
            (shares, moving)
        }
    };
    if is_cooperative {
        shares.iter_mut().for_each(|share| share.retain(|partition| !moving.contains(partition)));
    }
    let mut assigned = vec![Vec::new(); subscribers.len()];
    for (share, index) in shares.into_iter().zip(order) {
        assigned[index] = share.into_iter().map(|partition| partitions.name(partition)).collect();
    }
    assigned
}

fn read_the_same(members: &[&Subscriber]) -> bool {
    let topics = |member: &Subscriber| member.topics.iter().cloned().collect::<SortedSet<_>>();
    let mut all = members.iter().map(|member| topics(member));
    let first = all.next();
    all.all(|topics| Some(&topics) == first.as_ref())
}

/// What a member says that it had, and since which generation.
struct Said {
    owned: Vec<NamedPartition>,
    generation: Option<i32>,
}

fn said(member: &Subscriber, is_cooperative: bool) -> Said {
    let user_data = member.user_data.as_deref().filter(|bytes| !bytes.is_empty());
    let (owned, generation) = match (is_cooperative, user_data) {
        (true, _) if member.generation.is_some() => (member.owned.clone(), member.generation),
        (true, user_data) => {
            let told = |bytes: &[u8]| bytes.first_chunk().map_or(NO_GENERATION, |bytes| i32::from_be_bytes(*bytes));
            (member.owned.clone(), user_data.map(told))
        }
        (false, None) => (Vec::new(), None),
        (false, Some(bytes)) => Kept::read(bytes).unwrap_or((Vec::new(), Some(NO_GENERATION))),
    };
    Said { owned, generation }
}

/// Who had what, after who says so of a later generation. Of two in the same one neither had it.
struct Claims {
    owned: Vec<Vec<Number>>,
    disputed: SortedSet<Number>,
}

impl Claims {
    /// `turns`: that in which members are heard.
    fn new(partitions: &Partitions, (members, turns): (&[&Subscriber], &[usize]), said: &[Said]) -> Self {
        let mut owned: Vec<Vec<Number>> = vec![Vec::new(); members.len()];
        let mut disputed = SortedSet::new();
        let mut last: Vec<Option<usize>> = vec![None; partitions.len()];
        for &member in turns {
            let generation = said[member].generation.unwrap_or(NO_GENERATION);
            for partition in said[member].owned.iter().filter_map(|of| partitions.number(of)) {
                let Some(other) = last[partition] else {
                    owned[member].push(partition);
                    last[partition] = Some(member);
                    continue;
                };
                // As the Java client compares them: what the other says in its own field, not in what only assignors read.
                let of_other = members[other].generation.unwrap_or(NO_GENERATION);
                if generation < of_other {
                    continue;
                }
                owned[other].retain(|owned| *owned != partition);
                last[partition] = Some(member);
                if generation > of_other {
                    owned[member].push(partition);
                } else {
                    disputed.insert(partition);
                }
            }
        }
        Self { owned, disputed }
    }
}

/// What one member gives up and another gets.
fn moving(partitions: &Partitions, members: &[&Subscriber], shares: &[Vec<Number>]) -> SortedSet<Number> {
    let mut given_up = SortedSet::new();
    let mut new = SortedSet::new();
    for (member, share) in members.iter().zip(shares) {
        let owned: SortedSet<Number> = member.owned.iter().filter_map(|of| partitions.number(of)).collect();
        let share: SortedSet<Number> = share.iter().copied().collect();
        new.extend(share.iter().copied().filter(|partition| !owned.contains(partition)));
        given_up.extend(owned.iter().copied().filter(|partition| !share.contains(partition)));
    }
    new.retain(|partition| given_up.contains(partition));
    new
}
