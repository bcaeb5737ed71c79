//! All members read the same topics: each gets as many partitions as any other, or one more.

use std::collections::VecDeque;

use super::{
    Claims,
    partitions::{Number, Partitions},
};
use crate::sorted::{SortedMap, SortedSet, sort, sort_by_key};

struct Even<'a> {
    claims: &'a Claims,
    shares: Vec<Vec<Number>>,
    /// Of each member at least, and how many may have one more.
    share_min: usize,
    larger_max: usize,
    larger: usize,
    /// Members with less than that, and with just that, who may be given one more.
    hungry: Vec<usize>,
    content: VecDeque<usize>,
    /// Who had what he cannot keep.
    given_up: SortedMap<Number, usize>,
    /// What one had and another gets.
    moving: SortedSet<Number>,
}

/// `turns`: those in which members may keep what they have.
pub(super) fn assign(
    partitions: &Partitions,
    turns: &[usize],
    claims: &Claims,
) -> (Vec<Vec<Number>>, SortedSet<Number>) {
    let members = turns.len();
    let mut even = Even {
        claims,
        shares: vec![Vec::new(); members],
        share_min: partitions.len() / members.max(1),
        larger_max: partitions.len() % members.max(1),
        larger: 0,
        hungry: Vec::new(),
        content: VecDeque::new(),
        given_up: SortedMap::new(),
        moving: SortedSet::new(),
    };
    turns.iter().for_each(|member| even.keep(partitions, *member));
    let kept: SortedSet<Number> = even.shares.iter().flatten().copied().collect();
    sort(&mut even.hungry);
    sort(even.content.make_contiguous());
    even.hand_out((0..partitions.len()).filter(|partition| !kept.contains(partition)));
    (even.shares, even.moving)
}

impl Even<'_> {
    /// A member keeps what it had, as far as that is no more than its share.
    fn keep(&mut self, partitions: &Partitions, member: usize) {
        let claims = self.claims;
        let mut owned = claims.owned[member].clone();
        owned.retain(|partition| !claims.disputed.contains(partition));
        // By number within their topics first, so that those of each topic are spread.
        sort_by_key(&mut owned, |partition| {
            (partition - partitions.of_topic(partitions.topic(*partition)).start, *partition)
        });
        let may_have_more = self.larger < self.larger_max;
        if owned.len() < self.share_min {
            self.hungry.push(member);
        } else if may_have_more && owned.len() > self.share_min {
            self.larger += 1;
            if self.larger == self.larger_max {
                self.content.clear();
            }
            self.give_up(member, owned.split_off(self.share_min + 1));
        } else {
            self.give_up(member, owned.split_off(self.share_min));
            if may_have_more {
                self.content.push_back(member);
            }
        }
        self.shares[member] = owned;
    }

    fn give_up(&mut self, member: usize, partitions: Vec<Number>) {
        self.given_up.extend(partitions.into_iter().map(|partition| (partition, member)));
    }

    /// One partition to each that has too few, in turns, and then one more to those that may have it.
    fn hand_out(&mut self, partitions: impl Iterator<Item = Number>) {
        let mut next = 0;
        for partition in partitions {
            if next >= self.hungry.len() {
                next = 0;
            }
            let hungry = self.hungry.get(next).copied();
            let Some(member) = hungry.or_else(|| self.content.pop_front()) else { return };
            self.shares[member].push(partition);
            let was_elsewhere = self.given_up.get(&partition).is_some_and(|before| *before != member);
            if was_elsewhere || self.claims.disputed.contains(&partition) {
                self.moving.insert(partition);
            }
            if hungry.is_some() {
                match self.shares[member].len() == self.share_min {
                    true => {
                        self.hungry.remove(next);
                        self.content.push_back(member);
                    }
                    false => next += 1,
                }
            }
        }
    }
}
