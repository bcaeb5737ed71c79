//! The page's screen "Fidelity" says what the sources say: its table is made of them here, and a stale one is found.
//!
//! ```text
//! kafka-wire ──────────── the APIs and versions that Apache Kafka has ─┐
//! core/src/broker/{api,peer}/*.rs ── what is served, how it differs ───┼─▶ web/src/internal/screen/fidelity/table.json
//! `Differs from Kafka` elsewhere in core/src ──────────────────────────┤
//! tests/tests/real/ ───── which tests asked Apache Kafka ──────────────┘
//! ```

use std::collections::{BTreeMap, BTreeSet};

use kafka_wire::{API_DESCRIPTORS, ApiDescriptor};
use ottla_core::wire::Api;
use serde::Serialize;
use syn::visit::{self, Visit};

use crate::{
    api_headers::{files, path_of},
    sources::{Source, TREE, root, source},
};

const TABLE: &str = "web/src/internal/screen/fidelity/table.json";
const WRITE: &str = "OTTLA_WRITE_FIDELITY";
/// Tests that send Apache Kafka and our broker the same request.
const ANSWERS: &str = "tests/tests/real/with_kafka/answers/";
const REAL: &str = "tests/tests/real/";
const DIFFERS: &str = "Differs from Kafka";

#[derive(Serialize)]
struct Row {
    key: i16,
    name: &'static str,
    /// Without the latest version while Apache Kafka calls it unstable.
    kafka: (i16, i16),
    served: Option<(i16, i16)>,
    behaviour: Vec<String>,
    differs: Vec<String>,
    tests: Vec<Test>,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
struct Test {
    file: String,
    name: String,
}

/// What differs beside the APIs.
#[derive(Debug, PartialEq, Serialize)]
struct Difference {
    file: String,
    /// The file's first sentence.
    about: String,
    differs: String,
}

/// The points of a list in a file's opening comment, each on one line.
fn list(source: &Source, title: &str) -> Vec<String> {
    let comment = source.text.lines().map_while(|line| line.strip_prefix("//!")).map(str::trim);
    let rows = comment.skip_while(|line| *line != title).skip(1).take_while(|line| !line.is_empty());
    rows.fold(Vec::new(), |mut points, row| {
        match (row.strip_prefix("- "), points.last_mut()) {
            (None, Some(last)) => *last = format!("{last} {row}"),
            (point, _) => points.push(point.unwrap_or(row).to_owned()),
        }
        points
    })
}

fn row(descriptor: &ApiDescriptor, asked: &BTreeMap<String, Vec<Test>>) -> Option<Row> {
    let name = descriptor.request.name.strip_suffix("Request")?;
    let kafka = (descriptor.supported_versions.min().value(), descriptor.latest_stable_version()?.value());
    let key = descriptor.api_key.value();
    let api = Api::from_key(key);
    let of_file = |title| {
        let path = api.map(path_of)?;
        files().find(|source| source.path == path).map(|source| list(source, title))
    };
    let mut differs: Vec<String> = of_file(DIFFERS).unwrap_or_default();
    differs.retain(|point| !point.starts_with("Nothing a "));
    Some(Row {
        key,
        name,
        kafka,
        served: api.map(|api| (*api.served().start(), *api.served().end())),
        behaviour: of_file("Behaviour").unwrap_or_default(),
        differs,
        tests: asked.get(descriptor.request.name).cloned().unwrap_or_default(),
    })
}

/// Paragraphs of comments that say so in a sentence, and the points of a list.
fn differences(source: &Source) -> Vec<Difference> {
    let comment = |line: &str| {
        let line = line.trim_start();
        line.strip_prefix("//!").or_else(|| line.strip_prefix("///")).unwrap_or_default().trim().to_owned()
    };
    let lines: Vec<String> = source.text.lines().map(comment).collect();
    let paragraphs = lines.split(String::is_empty).map(|lines| lines.join(" "));
    let said = paragraphs.filter_map(|text| {
        let sentence = &text[text.find(DIFFERS)?..];
        (!sentence[DIFFERS.len()..].starts_with(" - ")).then(|| sentence.to_owned())
    });
    let about = lines.iter().take_while(|line| !line.is_empty()).map(String::as_str).collect::<Vec<_>>().join(" ");
    let about = about.split_inclusive(". ").next().unwrap_or_default().trim().to_owned();
    said.chain(list(source, DIFFERS))
        .map(|differs| Difference { file: source.path.clone(), about: about.clone(), differs })
        .collect()
}

/// The functions of a file: which are tests, and what each names and calls. A method's name begins with a dot.
#[derive(Default)]
struct Functions {
    named: BTreeMap<String, BTreeSet<String>>,
    tests: Vec<String>,
    /// Which is being read.
    at: String,
}

impl Functions {
    fn of(source: &Source) -> Self {
        let mut found = Self::default();
        found.visit_file(&source.syntax());
        found
    }

    fn name(&mut self, name: String) {
        self.named.entry(self.at.clone()).or_default().insert(name);
    }

    /// What a function names, and what those of its file name that it calls.
    fn reached(&self, from: &str) -> BTreeSet<&str> {
        let (mut reached, mut next) = (BTreeSet::new(), vec![from]);
        while let Some(name) = next.pop() {
            for word in self.named.get(name).into_iter().flatten() {
                if reached.insert(word.as_str()) {
                    next.push(word);
                }
            }
        }
        reached
    }
}

impl<'ast> Visit<'ast> for Functions {
    fn visit_item_fn(&mut self, function: &'ast syn::ItemFn) {
        self.at = function.sig.ident.to_string();
        if function.attrs.iter().any(|attribute| attribute.path().is_ident("test")) {
            self.tests.push(self.at.clone());
        }
        visit::visit_item_fn(self, function);
    }

    fn visit_impl_item_fn(&mut self, function: &'ast syn::ImplItemFn) {
        self.at = format!(".{}", function.sig.ident);
        visit::visit_impl_item_fn(self, function);
    }

    fn visit_expr_method_call(&mut self, call: &'ast syn::ExprMethodCall) {
        self.name(format!(".{}", call.method));
        visit::visit_expr_method_call(self, call);
    }

    fn visit_path_segment(&mut self, segment: &'ast syn::PathSegment) {
        self.name(segment.ident.to_string());
        visit::visit_path_segment(self, segment);
    }
}

/// By the name of a request: the tests that send it.
fn asked<'a>(sources: impl Iterator<Item = &'a Source>) -> BTreeMap<String, Vec<Test>> {
    let mut asked = BTreeMap::<String, Vec<Test>>::new();
    for source in sources {
        let functions = Functions::of(source);
        for name in &functions.tests {
            let requests = functions.reached(name).into_iter().filter(|word| word.ends_with("Request"));
            for request in requests {
                let test = Test { file: source.path.clone(), name: name.clone() };
                asked.entry(request.to_owned()).or_default().push(test);
            }
        }
    }
    asked
}

fn table() -> String {
    let asked = asked(TREE.iter().filter(|source| source.path.starts_with(ANSWERS)));
    let mut apis: Vec<Row> = API_DESCRIPTORS.iter().filter_map(|descriptor| row(descriptor, &asked)).collect();
    apis.sort_by_key(|row| row.key);
    let is_program =
        |source: &&Source| source.is_rust() && source.path.starts_with(REAL) && !source.path.starts_with(ANSWERS);
    let programs = TREE.iter().filter(is_program).flat_map(|source| {
        let tests = Functions::of(source).tests.into_iter();
        tests.map(|name| Test { file: source.path.clone(), name })
    });
    let is_api = |source: &Source| Api::ALL.iter().any(|api| path_of(*api) == source.path);
    let others = TREE.iter().filter(|source| source.is_in_core() && !is_api(source)).flat_map(differences);
    format!(
        "{{\n\"apis\": [\n{}\n],\n\"others\": [\n{}\n],\n\"programs\": [\n{}\n]\n}}\n",
        lines(apis),
        lines(others),
        lines(programs)
    )
}

fn lines<T: Serialize>(rows: impl IntoIterator<Item = T>) -> String {
    let line = |row: T| serde_json::to_string(&row).expect("plain fields");
    rows.into_iter().map(line).collect::<Vec<_>>().join(",\n")
}

#[test]
fn the_page_tells_what_the_sources_do() {
    let table = table();
    if std::env::var_os(WRITE).is_some() {
        std::fs::write(root().join(TABLE), &table).expect("the page's table");
        return;
    }
    let told = &source(TABLE).text;
    let stale = table.lines().zip(told.lines()).find(|(made, told)| made != told);
    assert!(*told == table, "{TABLE} is stale: run this once with {WRITE}=1 ({stale:#?})");
}

#[test]
fn lists_sentences_and_tests_are_found() {
    let header =
        "//! A (key 1)\n//!\n//! Differs from Kafka\n//! - One\n//!   and more.\n//! - Two.\n//!\n//! - Three.\n";
    assert_eq!(list(&Source::new("a.rs", header), DIFFERS), ["One and more.", "Two."]);
    let found = differences(&Source::new("a.rs", header));
    assert_eq!(found.iter().map(|one| &one.differs).collect::<Vec<_>>(), ["One and more.", "Two."]);

    let sentence =
        "//! A cleaner. It cleans.\n//!\n//! So. Differs from Kafka, which\n//! does not.\n\n/// Else.\nfn a() {}\n";
    let found = differences(&Source::new("a.rs", sentence));
    let [Difference { about, differs, .. }] = found.as_slice() else { panic!("{found:?}") };
    assert_eq!((about.as_str(), differs.as_str()), ("A cleaner.", "Differs from Kafka, which does not."));

    let tests = "fn ask() { FetchRequest::default(); again() }\nfn again() { ask() }\nfn join() -> JoinGroupRequest {}\n#[test]\nfn a() { ask(); [1].join() }\n#[test]\nfn b() {}\n";
    let asked = asked([Source::new("a.rs", tests)].iter());
    let test = Test { file: "a.rs".to_owned(), name: "a".to_owned() };
    assert_eq!(asked.into_iter().collect::<Vec<_>>(), [("FetchRequest".to_owned(), vec![test])]);
}
