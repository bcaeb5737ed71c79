/** kafkajs logs an ERROR for a topic that is not there yet, and for one that is made twice, though all goes well. */
const MAKE_TOPIC = `// Makes the topic, unless there is one of that name.
const admin = kafka.admin();
await admin.connect();
if (!(await admin.listTopics()).includes('greetings')) {
  await admin.createTopics({ topics: [{ topic: 'greetings', numPartitions: 3 }] });
}
await admin.disconnect();`;

/** Code for who has never written any against Kafka. In this order they tell a story. */
export const EXAMPLES = [
  {
    id: 'produce',
    source: `import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['broker-1:9092'] });

${MAKE_TOPIC}

const producer = kafka.producer();
await producer.connect();
const sent = await producer.send({
  topic: 'greetings',
  messages: [
    { key: 'en', value: 'Hello' },
    { key: 'fr', value: 'Bonjour' },
    { key: 'zh', value: '你好' },
  ],
});
console.log(sent);
await producer.disconnect();
`,
  },
  {
    id: 'consume',
    source: `import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['broker-1:9092'] });

${MAKE_TOPIC}

// kafkajs logs an ERROR while a coordinator is not ready, and tries again.
const consumer = kafka.consumer({ groupId: 'readers' });
await consumer.connect();
await consumer.subscribe({ topic: 'greetings', fromBeginning: true });
await consumer.run({
  eachMessage: async ({ partition, message }) => {
    console.log(partition, message.offset, String(message.key), String(message.value));
  },
});
console.log('Waiting for records. The Messages screen can write some.');
`,
  },
  {
    id: 'admin',
    source: `import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['broker-1:9092'] });
const admin = kafka.admin();

await admin.connect();
await admin.createTopics({
  topics: [{ topic: 'payments', numPartitions: 3, replicationFactor: 3 }],
});
const { topics } = await admin.fetchTopicMetadata({ topics: ['payments'] });
for (const { partitionId, leader, isr } of topics[0].partitions) {
  console.log({ partitionId, leader, isr });
}
await admin.disconnect();
`,
  },
  {
    id: 'transaction',
    source: `import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['broker-1:9092'] });
const producer = kafka.producer({
  transactionalId: 'transfers',
  idempotent: true,
  maxInFlightRequests: 1,
});

// kafkajs logs an ERROR while a coordinator is not ready, and tries again.
await producer.connect();
for (const amount of [100, -1]) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'payments', messages: [{ key: 'ann', value: \`-\${amount}\` }] });
  await transaction.send({ topic: 'payments', messages: [{ key: 'bob', value: \`+\${amount}\` }] });
  if (amount > 0) {
    await transaction.commit();
    console.log(amount, 'committed');
  } else {
    await transaction.abort();
    console.log(amount, 'aborted');
  }
}
await producer.disconnect();
`,
  },
] as const;
