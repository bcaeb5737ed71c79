//! What clients of our own cost, with a broker of ours and with Apache Kafka, and beside librdkafka's (kcat). Both brokers are
//! told the same and keep records in files. Rows that need what is missing say so.

mod brokers;
mod groups;
mod kcat;
mod ours;
mod records;
mod transactions;

use super::{leave_out, table::Table};

pub fn measure(table: &mut Table) {
    let brokers = brokers::all();
    records::measure(table, &brokers);
    transactions::measure(table, &brokers);
    groups::measure(table, &brokers);
}
