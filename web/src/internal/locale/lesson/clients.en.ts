/** Lessons 7 to 10: what happens between a producer and its broker. */
export const clientsEn = {
  'lesson.requests.title': 'Where the time goes',
  'lesson.requests.ask': 'A request took three seconds. Is the broker slow?',
  'lesson.requests.idea':
    'A request stands in a queue, is handled, may have to wait for something, and is answered. Kafka measures each part on its own.',
  'lesson.requests.1': 'Write tea.',
  'lesson.requests.1.seen': 'About 20 milliseconds, nearly all of them `LocalTimeMs`: the broker worked on it.',
  'lesson.requests.question':
    'Client 2 asks for the next record, and would wait three seconds for one. Nobody writes. Where does its Fetch spend them?',
  'lesson.requests.answer.queue': 'In the queue, before a thread takes it',
  'lesson.requests.answer.handler': 'In the thread that handles it',
  'lesson.requests.answer.purgatory': 'Set aside, until there is something to answer',
  'lesson.requests.2': 'Ask for a record that is not there yet.',
  'lesson.requests.2.seen': 'Three seconds of `RemoteTimeMs`, and the broker did nothing in them.',
  'lesson.requests.why':
    'A request that has to wait is parked in purgatory. It holds no thread, so others pass. For a Fetch this is normal: it saves asking again and again.',
  'lesson.requests.3': 'Six clients ask for tea at once. This broker has a single thread for them.',
  'lesson.requests.3.seen':
    'Now look at `RequestQueueTimeMs`: whoever came last waited for all the others. That is a busy broker.',
  'lesson.requests.belief': '“The total time is high, so the broker is slow.” First see which part of it is.',
  'lesson.requests.real':
    'They are JMX metrics: `kafka.network:type=RequestMetrics,name=RequestQueueTimeMs,request=Produce`. A Produce with a high `RemoteTimeMs` waits for its followers. A long queue wants more `num.io.threads`, or less work.',

  'lesson.retries.title': 'Batches, and answers that get lost',
  'lesson.retries.ask': 'What if the answer never arrives?',
  'lesson.retries.idea':
    'A producer does not send record by record. It collects them in batches, sends those, and keeps each until it is answered.',
  'lesson.retries.1': 'Let the producer collect for half a second, and write three orders.',
  'lesson.retries.1.seen': 'They went in one batch: one request, one answer. The producer then reports each record.',
  'lesson.retries.2':
    'Oil still gets through. After it, answers get lost on their way back. Write milk, and then bread.',
  'lesson.retries.2.seen':
    'Both are in the log. But the producer has heard nothing: for all it knows, they never arrived.',
  'lesson.retries.question': 'Two seconds pass without an answer. What does the producer do?',
  'lesson.retries.answer.gives': 'It gives up and reports an error',
  'lesson.retries.answer.asks': 'It asks whether the records are there',
  'lesson.retries.answer.again': 'It sends them again',
  'lesson.retries.3': 'Let time pass until the network is whole.',
  'lesson.retries.3.seen': 'Milk, bread, milk, bread. Both are there twice, and milk stands behind bread.',
  'lesson.retries.why':
    'A lost request and a lost answer look the same to the producer. So it sends again, and this broker cannot tell that it has seen them.',
  'lesson.retries.belief': '“Records are doubled only if my code sends them twice.” The network is enough.',
  'lesson.retries.real':
    'This producer was set to `enable.idempotence=false`. Yours is not, unless somebody changed it; the next lesson shows the difference. It sends again until `delivery.timeout.ms` is over, two minutes.',

  'lesson.idempotence.title': 'Numbers against doubles',
  'lesson.idempotence.ask': 'How does a broker know that it has seen a record before?',
  'lesson.idempotence.idea':
    'An idempotent producer gets an id, and numbers what it sends to each partition. That is how producers are set today.',
  'lesson.idempotence.1': 'Write tea.',
  'lesson.idempotence.1.seen': 'Tea carries number 0.',
  'lesson.idempotence.question': 'Answers get lost again, and milk is sent twice. How often will it be in the log?',
  'lesson.idempotence.answer.once': 'Once',
  'lesson.idempotence.answer.twice': 'Twice, as before',
  'lesson.idempotence.answer.never': 'Not at all: the broker refuses it',
  'lesson.idempotence.2': 'Lose the answers, and write milk.',
  'lesson.idempotence.2.seen': 'Milk is there once, with number 1.',
  'lesson.idempotence.why':
    'It came twice, with the same number. The broker knew it, kept it out of the log, and answered “kept” as if it were the first time.',
  'lesson.idempotence.3': 'The shop is not sure, and its own code writes milk once more.',
  'lesson.idempotence.3.seen': 'A second milk, with number 2. To the broker it is a new order.',
  'lesson.idempotence.belief':
    '“With idempotence everything happens exactly once.” It only undoes what the producer itself repeats.',
  'lesson.idempotence.real':
    '`enable.idempotence` is true since Kafka 3.0. It also keeps the order: a number that comes too early is refused with OUT_OF_ORDER_SEQUENCE_NUMBER, and sent again in its turn.',

  'lesson.transactions.title': 'All or nothing',
  'lesson.transactions.ask': 'What do readers see of a transaction?',
  'lesson.transactions.idea':
    'A shop writes an order and its payment, to two partitions. They count together, or not at all. Client 2 reads only what is committed, client 3 reads everything.',
  'lesson.transactions.1': 'Begin a transaction, and write tea and “paid”.',
  'lesson.transactions.1.seen': 'Both lie in the log already. Client 3 has read them. Client 2 waits.',
  'lesson.transactions.2': 'Commit.',
  'lesson.transactions.2.seen': 'Each partition got a marker, “commit”. Now client 2 reads both.',
  'lesson.transactions.question': 'Another transaction writes salt, and is aborted. What becomes of salt?',
  'lesson.transactions.answer.removed': 'It is taken out of the log',
  'lesson.transactions.answer.skipped': 'It stays in the log, and client 2 skips it',
  'lesson.transactions.answer.read': 'It stays, and everybody reads it',
  'lesson.transactions.3': 'Write salt, and abort.',
  'lesson.transactions.3.seen': 'Salt is there, and “abort” behind it. Client 3 has it, client 2 does not.',
  'lesson.transactions.why':
    'An abort removes nothing. The marker tells readers which records do not count, and it is for them to skip those.',
  'lesson.transactions.4':
    'The shop seems to hang, and a second one is started under the same name. Then the first one wakes up and commits.',
  'lesson.transactions.4.seen':
    'Refused. Whoever takes the name over fences the one before: its transaction was aborted.',
  'lesson.transactions.belief': '“A consumer never sees aborted records.” Only if you ask for it.',
  'lesson.transactions.real':
    'The default of `isolation.level` is `read_uncommitted`. Set `read_committed` where it matters. The name is the `transactional.id`; who has lost it gets a ProducerFencedException and has to stop.',
} as const;
