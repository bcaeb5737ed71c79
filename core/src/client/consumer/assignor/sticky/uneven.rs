//! Members read different topics: what is nobody's goes to who has least, and then partitions move until none can go to
//! somebody who has two less.

use super::{
    Claims, NO_GENERATION, Said,
    movements::Movements,
    partitions::{Number, Partitions},
};
use crate::{
    client::consumer::assignor::Subscriber,
    sorted::{SortedSet, sort_by_key},
};

struct Uneven<'a> {
    partitions: &'a Partitions,
    /// By topic, who reads it.
    readers: Vec<Vec<usize>>,
    /// By member, whether it reads a topic.
    reads: Vec<Vec<bool>>,
    owner: Vec<Option<usize>>,
    sizes: Vec<usize>,
    /// Members whose share may change, with how much each has.
    movable: SortedSet<(usize, usize)>,
    /// Who had a partition in an older generation.
    before: Vec<Option<(usize, i32)>>,
    movements: Movements,
}

pub(super) fn assign(
    partitions: &Partitions,
    (members, turns): (&[&Subscriber], &[usize]),
    said: &[Said],
    claims: &Claims,
) -> Vec<Vec<Number>> {
    let reads = |member: &&Subscriber| partitions.topics().map(|(_, topic)| member.topics.contains(topic)).collect();
    let reads: Vec<Vec<bool>> = members.iter().map(reads).collect();
    let readers = |topic: usize| (0..members.len()).filter(|member| reads[*member][topic]).collect();
    let mut uneven = Uneven {
        partitions,
        readers: partitions.topics().map(|(topic, _)| readers(topic)).collect(),
        reads,
        owner: vec![None; partitions.len()],
        sizes: vec![0; members.len()],
        movable: SortedSet::new(),
        before: before(partitions, turns, said),
        movements: Movements::default(),
    };
    uneven.balance(claims);
    let mut shares = vec![Vec::new(); members.len()];
    for (partition, owner) in uneven.owner.iter().enumerate() {
        if let Some(owner) = owner {
            shares[*owner].push(partition);
        }
    }
    shares
}

fn before(partitions: &Partitions, turns: &[usize], said: &[Said]) -> Vec<Option<(usize, i32)>> {
    let mut before: Vec<Option<(usize, i32)>> = vec![None; partitions.len()];
    let latest = said.iter().filter_map(|said| said.generation).max().unwrap_or(NO_GENERATION);
    for &member in turns {
        let generation = said[member].generation.unwrap_or(NO_GENERATION);
        if generation >= latest {
            continue;
        }
        for partition in said[member].owned.iter().filter_map(|of| partitions.number(of)) {
            if before[partition].is_none_or(|(_, since)| generation > since) {
                before[partition] = Some((member, generation));
            }
        }
    }
    before
}

impl Uneven<'_> {
    fn balance(&mut self, claims: &Claims) {
        let gave_up = self.keep(claims);
        let is_first = self.sizes.iter().all(|size| *size == 0);
        self.movable = self.sizes.iter().enumerate().map(|(member, size)| (*size, member)).collect();
        // Those that fewest read come first.
        let mut all: Vec<Number> = (0..self.partitions.len()).collect();
        sort_by_key(&mut all, |partition| (self.readers_of(*partition).len(), *partition));
        let mut new: Vec<Number> = all.iter().copied().filter(|partition| self.owner[*partition].is_none()).collect();
        for partition in &new {
            if let Some(member) = self.first_reader(*partition) {
                self.give(*partition, member);
            }
        }
        for list in [&mut all, &mut new] {
            list.retain(|partition| self.readers_of(*partition).len() > 1);
        }
        let fixed: Vec<_> = self.movable.iter().copied().filter(|(_, member)| !self.may_change(*member)).collect();
        fixed.iter().for_each(|of| _ = self.movable.remove(of));
        let was = (self.owner.clone(), self.sizes.clone());
        let unevenness = self.unevenness();
        if !gave_up {
            self.move_some(&new);
        }
        if self.move_some(&all) && !is_first && self.unevenness() >= unevenness {
            (self.owner, self.sizes) = was;
        }
    }

    /// Everybody keeps what he still reads. Whether that is not all.
    fn keep(&mut self, claims: &Claims) -> bool {
        let mut gave_up = false;
        for (member, owned) in claims.owned.iter().enumerate() {
            for partition in owned {
                if self.reads[member][self.partitions.topic(*partition)] {
                    self.owner[*partition] = Some(member);
                    self.sizes[member] += 1;
                } else {
                    gave_up = true;
                }
            }
        }
        gave_up
    }

    fn readers_of(&self, partition: Number) -> &[usize] {
        &self.readers[self.partitions.topic(partition)]
    }

    /// Who has least of those that read it.
    fn first_reader(&self, partition: Number) -> Option<usize> {
        let topic = self.partitions.topic(partition);
        self.movable.iter().map(|(_, member)| *member).find(|member| self.reads[*member][topic])
    }

    fn give(&mut self, partition: Number, to: usize) {
        let from = self.owner[partition].replace(to);
        let changes = from.map(|from| (from, self.sizes[from] - 1)).into_iter();
        for (member, size) in changes.chain([(to, self.sizes[to] + 1)]) {
            self.movable.remove(&(self.sizes[member], member));
            self.movable.insert((size, member));
            self.sizes[member] = size;
        }
    }

    /// Whether another could have some of its partitions, or it more.
    fn may_change(&self, member: usize) -> bool {
        let topics = (0..self.readers.len()).filter(|topic| self.reads[member][*topic]);
        let most: usize = topics.map(|topic| self.partitions.of_topic(topic).len()).sum();
        let is_shared =
            |partition: Number| self.owner[partition] == Some(member) && self.readers_of(partition).len() > 1;
        self.sizes[member] < most || (0..self.partitions.len()).any(is_shared)
    }

    /// How far all are from one another.
    fn unevenness(&self) -> usize {
        let sizes: Vec<usize> = self.movable.iter().map(|(size, _)| *size).collect();
        // They rise: each is larger than all before it.
        sizes.iter().enumerate().map(|(index, size)| size * index - sizes[..index].iter().sum::<usize>()).sum()
    }

    fn is_balanced(&self) -> bool {
        let (Some((least, _)), Some((most, _))) = (self.movable.first(), self.movable.last()) else { return true };
        let could_have = |size: usize, member: usize, partition: Number| {
            self.reads[member][self.partitions.topic(partition)]
                && self.owner[partition].is_some_and(|owner| owner != member && size + 1 < self.sizes[owner])
        };
        let lacks_none = |(size, member): &(usize, usize)| {
            !(0..self.partitions.len()).any(|partition| could_have(*size, *member, partition))
        };
        least + 1 >= *most || self.movable.iter().all(lacks_none)
    }

    /// Moves one partition after the other until it is as even as it gets. Whether any moved.
    fn move_some(&mut self, partitions: &[Number]) -> bool {
        let mut has_moved = false;
        // It ends long before, unless partitions go in circles.
        for _ in partitions {
            let mut moves = false;
            for partition in partitions {
                if self.is_balanced() {
                    break;
                }
                let Some((owner, to)) = self.owner[*partition].zip(self.better(*partition)) else { continue };
                let instead = self.movements.instead_of(self.partitions, *partition, owner, to);
                if let Some(from) = self.owner[instead].filter(|from| *from != to) {
                    self.movements.on_moved(instead, from, to);
                    self.give(instead, to);
                    (moves, has_moved) = (true, true);
                }
            }
            if !moves {
                break;
            }
        }
        has_moved
    }

    /// Who should have it rather than who does: who had it before, or who has least.
    fn better(&self, partition: Number) -> Option<usize> {
        let size = self.sizes[self.owner[partition]?];
        let has_less = |member: usize| size > self.sizes[member] + 1;
        let before = self.before[partition].map(|(member, _)| member);
        let before = before.filter(|member| has_less(*member) && self.readers_of(partition).contains(member));
        let is_wanted = || self.readers_of(partition).iter().any(|member| has_less(*member));
        before.or_else(|| if is_wanted() { self.first_reader(partition) } else { None })
    }
}
