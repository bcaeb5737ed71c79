import module java.base;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;

/**
 * Transactions as the Java client does them, and what readers see of them. Says the same of every Kafka. Told `hang`, it only
 * leaves one open.
 */
public class Transact {
    static String bootstrap;

    static void main(String[] arguments) throws Exception {
        bootstrap = arguments[0];
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            short replicas = Short.parseShort(arguments[1]);
            if (arguments.length > 2) hang(admin, replicas);
            admin.createTopics(List.of(
                new NewTopic("kept", 3, replicas), new NewTopic("in", 2, replicas), new NewTopic("out", 2, replicas)
            )).all().get();
            commitAndAbort();
            readProcessWrite(admin);
            fence();
            describe(admin);
        } catch (Exception why) {
            // Kafka's have no stack trace, and whoever runs sources cannot print one without.
            throw new IllegalStateException(why);
        }
    }

    static KafkaProducer<String, String> producer(String id) {
        return producer(id, Map.of());
    }

    static KafkaProducer<String, String> producer(String id, Map<String, Object> more) {
        Map<String, Object> configs = new HashMap<>(more);
        configs.put("bootstrap.servers", bootstrap);
        configs.put("transactional.id", id);
        configs.put("linger.ms", 0);
        return new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(String isolation, String group) {
        Map<String, Object> configs = new HashMap<>();
        configs.put("bootstrap.servers", bootstrap);
        configs.put("isolation.level", isolation);
        configs.put("auto.offset.reset", "earliest");
        configs.put("enable.auto.commit", false);
        if (group != null) configs.put("group.id", group);
        return new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer());
    }

    /** All that there is from the beginning to where this reader's sight ends. */
    static List<String> read(String topic, int partitions, String isolation) {
        try (KafkaConsumer<String, String> consumer = consumer(isolation, null)) {
            List<TopicPartition> all = new ArrayList<>();
            for (int partition = 0; partition < partitions; partition++) all.add(new TopicPartition(topic, partition));
            consumer.assign(all);
            consumer.seekToBeginning(all);
            Map<TopicPartition, Long> ends = consumer.endOffsets(all);
            List<String> found = new ArrayList<>();
            while (all.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> found.add(record.value()));
            }
            Collections.sort(found);
            return found;
        }
    }

    /** What is committed, once no transaction is open: a commit is answered before its partitions are told. */
    static List<String> readEnded(String topic, int partitions) throws Exception {
        List<TopicPartition> all = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) all.add(new TopicPartition(topic, partition));
        try (KafkaConsumer<String, String> stable = consumer("read_committed", null);
             KafkaConsumer<String, String> any = consumer("read_uncommitted", null)) {
            for (int tries = 0; tries < 300 && !stable.endOffsets(all).equals(any.endOffsets(all)); tries++) Thread.sleep(100);
        }
        return read(topic, partitions, "read_committed");
    }

    static void commitAndAbort() throws Exception {
        try (KafkaProducer<String, String> producer = producer("keeper")) {
            producer.initTransactions();
            for (int round = 0; round < 6; round++) {
                producer.beginTransaction();
                for (int index = 0; index < 5; index++) {
                    producer.send(new ProducerRecord<>("kept", index % 3, null, round + "." + index));
                }
                if (round % 3 == 1) {
                    producer.flush();
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
            System.out.println("committed " + readEnded("kept", 3));
            System.out.println("all " + read("kept", 3, "read_uncommitted").size());
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("kept", 0, null, "open")).get();
            System.out.println("while open " + read("kept", 3, "read_committed").size()
                + " " + read("kept", 3, "read_uncommitted").size());
            producer.abortTransaction();
            System.out.println("after abort " + readEnded("kept", 3).size());
        }
    }

    static void readProcessWrite(Admin admin) throws Exception {
        try (KafkaProducer<String, String> producer = producer("feeder")) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int index = 0; index < 40; index++) {
                producer.send(new ProducerRecord<>("in", index % 2, null, String.valueOf(index)));
            }
            producer.commitTransaction();
        }
        int done = 0;
        // Each worker gives up once in the middle of its work.
        for (int worker = 0; done < 40; worker++) {
            try (KafkaConsumer<String, String> consumer = consumer("read_committed", "workers");
                 KafkaProducer<String, String> producer = producer("worker")) {
                producer.initTransactions();
                consumer.subscribe(List.of("in"));
                for (int turn = 0; done < 40 && turn < 2; ) {
                    ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(200));
                    if (records.isEmpty()) continue;
                    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
                    producer.beginTransaction();
                    int taken = 0;
                    for (ConsumerRecord<String, String> record : records) {
                        if (taken++ == 15) break;
                        producer.send(new ProducerRecord<>("out", record.partition(), null, record.value() + "!"));
                        TopicPartition partition = new TopicPartition("in", record.partition());
                        offsets.put(partition, new OffsetAndMetadata(record.offset() + 1));
                    }
                    producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
                    if (worker == 0) {
                        producer.abortTransaction();
                        break;
                    }
                    producer.commitTransaction();
                    done += Math.min(taken, 15);
                    offsets.forEach((partition, offset) -> consumer.seek(partition, offset.offset()));
                    for (TopicPartition partition : consumer.assignment()) {
                        if (!offsets.containsKey(partition)) {
                            OffsetAndMetadata known = consumer.committed(Set.of(partition)).get(partition);
                            consumer.seek(partition, known == null ? 0 : known.offset());
                        }
                    }
                    turn++;
                }
            }
        }
        List<String> out = readEnded("out", 2);
        System.out.println("out " + out.size() + " " + new HashSet<>(out).size());
        long sum = admin.listConsumerGroupOffsets("workers").partitionsToOffsetAndMetadata().get().values().stream()
            .mapToLong(OffsetAndMetadata::offset).sum();
        // Each partition of what was read ends with a marker.
        System.out.println("offsets " + sum);
    }

    static void fence() throws Exception {
        try (KafkaProducer<String, String> zombie = producer("one"); KafkaProducer<String, String> next = producer("one")) {
            zombie.initTransactions();
            zombie.beginTransaction();
            zombie.send(new ProducerRecord<>("kept", 0, null, "zombie")).get();
            next.initTransactions();
            System.out.println("send " + failure(() -> zombie.send(new ProducerRecord<>("kept", 0, null, "late")).get()));
            System.out.println("commit " + failure(zombie::commitTransaction));
            next.beginTransaction();
            next.send(new ProducerRecord<>("kept", 0, null, "next"));
            next.commitTransaction();
            List<String> seen = readEnded("kept", 3);
            System.out.println("seen " + seen.contains("zombie") + " " + seen.contains("late") + " " + seen.contains("next"));
        }
    }

    static void hang(Admin admin, short replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic("hung", 1, replicas))).all().get();
        // A tool is to end it, not its coordinator.
        KafkaProducer<String, String> producer = producer("hung", Map.of("transaction.timeout.ms", 900_000));
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("hung", "open")).get();
        // It would abort if it could.
        Runtime.getRuntime().halt(0);
    }

    interface Act { void run() throws Exception; }

    static String failure(Act act) {
        try {
            act.run();
            return "nothing";
        } catch (ExecutionException error) {
            return error.getCause().getClass().getSimpleName();
        } catch (Exception error) {
            return error.getClass().getSimpleName();
        }
    }

    static void describe(Admin admin) throws Exception {
        try (KafkaProducer<String, String> producer = producer("hanging")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("out", 1, null, "hanging")).get();
            TransactionDescription described =
                admin.describeTransactions(List.of("hanging")).description("hanging").get();
            System.out.println("described " + described.state() + " " + described.transactionTimeoutMs() + " "
                + described.topicPartitions() + " " + described.transactionStartTimeMs().isPresent());
            Map<String, String> listed = new TreeMap<>();
            admin.listTransactions().all().get().forEach(each -> listed.put(each.transactionalId(), each.state().toString()));
            // Others may use the same Kafka.
            listed.keySet().retainAll(Set.of("keeper", "feeder", "worker", "one", "hanging"));
            System.out.println("listed " + listed);
            TopicPartition partition = new TopicPartition("out", 1);
            ProducerState state = admin.describeProducers(List.of(partition)).partitionResult(partition).get()
                .activeProducers().stream().filter(each -> each.currentTransactionStartOffset().isPresent()).findFirst().get();
            System.out.println("producer " + (state.producerId() == described.producerId()) + " " + state.lastSequence());
            admin.abortTransaction(new AbortTransactionSpec(
                partition, state.producerId(), (short) state.producerEpoch(), state.coordinatorEpoch().orElse(0)
            )).all().get();
            boolean isOpen = admin.describeProducers(List.of(partition)).partitionResult(partition).get()
                .activeProducers().stream().anyMatch(each -> each.currentTransactionStartOffset().isPresent());
            System.out.println("hanging " + isOpen);
        }
    }
}
