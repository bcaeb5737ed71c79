//! Which configs the Java clients take, alone and together, and what they switch off for them without a word.

use std::time::Duration;

use ottla_core::config::{ConfigRow, ConsumerConfig, ProducerConfig, producer::Acks, value::Kind};

use crate::tools::{java, run};

type Configs = Vec<(&'static str, String)>;

/// Each row with its default, also among blanks, and with the edges of its kind.
fn alone<C>(rows: &[ConfigRow<C>]) -> impl Iterator<Item = Configs> {
    rows.iter().flat_map(|row| {
        let edges: &[&str] = match row.kind {
            Kind::Int | Kind::Long => &["0", "1", "2147483647", "2147483648"],
            _ => &["x", "x y"],
        };
        let values =
            edges.iter().map(ToString::to_string).chain([row.default.to_owned(), format!(" {} ", row.default)]);
        values.map(|value| vec![(row.name, value)])
    })
}

/// Each of these unset, and set to each of its values.
fn together(rows: &[(&'static str, &[&str])]) -> Vec<Configs> {
    let mut all = vec![Configs::new()];
    for (name, values) in rows {
        for before in all.clone() {
            all.extend(values.iter().map(|value| [before.clone(), vec![(*name, value.to_string())]].concat()));
        }
    }
    all
}

/// `ours`: what `Configure.java` says of the client; `None`: refused.
fn expect_the_same(client: &str, all: &[Configs], ours: impl Fn(&[(&str, &str)]) -> Option<bool>) {
    let line =
        |configs: &Configs| configs.iter().fold(client.to_owned(), |line, (name, to)| format!("{line}|{name}={to}"));
    let lines = Vec::from_iter(all.iter().map(line));
    let said = run(&mut java("client_configs/Configure.java"), lines.join("\n").as_bytes()).expect_success();
    let said = Vec::from_iter(str::from_utf8(&said).unwrap().lines().map(|word| word.parse::<bool>().ok()));
    assert_eq!(said.len(), all.len());
    let differences = all.iter().zip(said).filter_map(|(configs, theirs)| {
        let ours = ours(&Vec::from_iter(configs.iter().map(|(name, value)| (*name, value.as_str()))));
        (ours != theirs).then(|| format!("{configs:?}: Kafka {theirs:?}, we {ours:?}\n"))
    });
    let differences = String::from_iter(differences);
    assert!(differences.is_empty(), "{differences}");
}

#[test]
fn a_producer_takes_the_configs_that_javas_takes_and_is_idempotent_when_that_is() {
    let mut all = together(&[
        ("enable.idempotence", &["true", "false"]),
        ("acks", &["1"]),
        ("retries", &["0"]),
        ("max.in.flight.requests.per.connection", &["6"]),
        ("transactional.id", &["t"]),
    ]);
    // Java has `null` for no class, which no text can say.
    let is_no_class = |(name, value): &(&str, String)| *name == "partitioner.class" && value.trim().is_empty();
    all.extend(alone(ProducerConfig::ROWS).filter(|configs| !configs.iter().any(is_no_class)));
    expect_the_same("producer", &all, |configs| {
        let config = ProducerConfig::with(configs, Duration::from_secs(30)).ok()?;
        Some(config.is_idempotent && config.acks == Acks::All)
    });
}

#[test]
fn a_consumer_takes_the_configs_that_javas_takes_and_commits_when_that_does() {
    let mut all = together(&[
        ("group.id", &["g"]),
        ("group.protocol", &["consumer"]),
        ("enable.auto.commit", &["true"]),
        ("group.remote.assignor", &["range"]),
        ("session.timeout.ms", &["3000"]),
    ]);
    all.extend(alone(ConsumerConfig::ROWS).map(|configs| [vec![("group.id", "g".to_owned())], configs].concat()));
    expect_the_same("consumer", &all, |configs| Some(ConsumerConfig::with(configs).ok()?.is_auto_commit));
}
