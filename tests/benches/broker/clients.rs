//! What clients of our own cost, with a broker of ours and with Apache Kafka, and beside librdkafka's (kcat). Both brokers are
//! told the same and keep records in files. Rows that need what is missing say so.

mod brokers;
mod groups;
mod kcat;
mod ours;
mod records;
mod transactions;

use super::{can_clock_others, leave_out, table::Table};

pub fn measure(table: &mut Table) {
    let brokers = brokers::all();
    if can_clock_others("clients beside kcat") {
        records::measure(table, &brokers);
    }
    transactions::measure(table, &brokers);
    groups::measure(table, &brokers);
}
