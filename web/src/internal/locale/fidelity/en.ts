/** What the sources say of each API is not here: `sources.zh-Hans.json` has it by its English sentences. */
export const fidelityEn = {
  'fidelity.filter': 'Look for words',
  'fidelity.state': 'APIs',
  'fidelity.all': 'All ({count})',
  'fidelity.found': { one: 'One entry', other: '{count} entries' },
  'fidelity.same': 'same',
  'fidelity.differs': 'differs',
  'fidelity.planned': 'planned',
  'fidelity.absent': 'absent',
  'fidelity.same.words': 'No difference is known that a client or another broker can see.',
  'fidelity.differs.words': 'Other versions are answered than by Apache Kafka.',
  'fidelity.planned.words': 'For a later stage. Until then whoever asks for it loses the connection.',
  'fidelity.absent.words': 'Not answered: whoever asks for it loses the connection.',
  'fidelity.apis': 'APIs of Kafka’s protocol',
  'fidelity.apis.about':
    'What Apache Kafka 4.4 answers, and what a broker here does. The sentences are those of the engine’s sources.',
  'fidelity.key': 'key {key}',
  'fidelity.kafka': 'Apache Kafka: {versions}',
  'fidelity.served': 'here: {versions}',
  'fidelity.not-served': 'here: no version',
  'fidelity.behaviour': 'How it behaves',
  'fidelity.tests': {
    one: 'A test that asks Apache Kafka the same',
    other: '{count} tests that ask Apache Kafka the same',
  },
  'fidelity.others': 'What differs inside',
  'fidelity.programs': 'Whole programs, tried against the cluster',
  'fidelity.programs.about':
    'Tests in which real clients and Kafka’s own tools work with the brokers. Most of them compare with what Apache Kafka says to the same.',
} as const;
