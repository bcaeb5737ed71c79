//! A consumer, and what a cluster would say to it.

mod anew;
mod buffer;
mod classic;
mod commits;
mod fetches;
mod group;
mod leaders;
mod machine;
mod many;
mod positions;
mod stage;
mod subscription;
