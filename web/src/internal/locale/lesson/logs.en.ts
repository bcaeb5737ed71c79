/** Lessons 1 and 2: what a topic is. */
export const logsEn = {
  'lesson.log.title': 'A topic is a log',
  'lesson.log.ask': 'Does reading a record remove it?',
  'lesson.log.idea':
    'A topic is a list that grows at its end, and nowhere else. Each record gets the next number: its offset.',
  'lesson.log.1': 'A shop writes down its first order: tea.',
  'lesson.log.1.seen': 'Tea lies at offset 0. It keeps that number for good.',
  'lesson.log.2': 'Four more orders come in.',
  'lesson.log.2.seen': 'Each one went to the end, in the order in which it came.',
  'lesson.log.3': 'Client 2 reads from the beginning.',
  'lesson.log.3.seen': 'It has all five orders, the oldest first.',
  'lesson.log.question': 'Now client 3 comes, and starts at offset 0. What does it find?',
  'lesson.log.answer.none': 'Nothing: the orders have been read',
  'lesson.log.answer.all': 'All five orders',
  'lesson.log.answer.new': 'Only orders that come from now on',
  'lesson.log.4': 'Client 3 reads from the beginning, too.',
  'lesson.log.4.seen': 'It has the same five orders. Look at the log: nothing is missing.',
  'lesson.log.why':
    'Reading does not remove anything. Each reader remembers how far it has come, and the log does not care who reads it.',
  'lesson.log.belief': '“A message is gone once somebody has read it.” That is a queue. A log keeps its records.',
  'lesson.log.real':
    'Records go when they are old, not when they are read: after 7 days, unless you set `retention.ms`. Try `kafka-console-consumer --from-beginning` twice: it prints the same both times.',

  'lesson.keys.title': 'The key chooses the partition',
  'lesson.keys.ask': 'Who decides where a record goes?',
  'lesson.keys.idea':
    'A topic can have several partitions. Each is a log of its own, and order holds only within one. So it matters who lands where.',
  'lesson.keys.1': 'Anna orders three times. Her name is the key.',
  'lesson.keys.1.seen': 'All three are in one partition, in order. The hash of “anna” chose it.',
  'lesson.keys.2': 'Eva and Li order, too.',
  'lesson.keys.2.seen': 'Other keys, other partitions. The next order of each will land where the first one did.',
  'lesson.keys.question': 'Six guests order without a key. Where do their orders go?',
  'lesson.keys.answer.round': 'To each partition in turn',
  'lesson.keys.answer.one': 'All to the same partition',
  'lesson.keys.answer.copies': 'To every partition, as copies',
  'lesson.keys.3': 'Six orders come without a key.',
  'lesson.keys.3.seen': 'They all went to one partition.',
  'lesson.keys.why':
    'Without a key, a producer stays with one partition until it has sent a batch’s worth there (batch.size). So records that come together can share a batch, which costs less.',
  'lesson.keys.4': 'Make batches tiny, 200 bytes, and send twelve more.',
  'lesson.keys.4.seen': 'After each batch’s worth, the producer moves on. Over time every partition gets its share.',
  'lesson.keys.belief':
    '“Records without a key go to the partitions in turn, one by one.” Producers did that before Kafka 2.4.',
  'lesson.keys.real':
    'In the Java client the partition is `murmur2(key)` modulo the number of partitions. Add partitions, and the same key may land elsewhere. A batch is full at `batch.size`, 16,384 bytes unless you set it.',
} as const;
