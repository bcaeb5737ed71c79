//! A consumer, and what a cluster would say to it.

mod buffer;
mod classic;
mod commits;
mod group;
mod machine;
mod positions;
mod stage;
mod subscription;
