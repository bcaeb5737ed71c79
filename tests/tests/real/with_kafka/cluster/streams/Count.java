import module java.base;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler;
import org.apache.kafka.streams.kstream.*;

/**
 * Kafka Streams counts words, exactly once.
 *
 * <p>Takes the addresses of the brokers and a folder for its state. Says {@code counting} once it does, and writes lines until
 * its standard input ends; then it waits until all are counted and says how many words there were. As nothing is cached, each
 * word's counts must be 1, 2, 3 and so on, none missing and none twice.
 */
public class Count {
    static final int PARTITIONS = 3;
    /** Without any new count. How long all of them take is the machine's matter. */
    static final Duration PATIENCE = Duration.ofMinutes(3);
    static String bootstrap;

    static void main(String[] arguments) throws Exception {
        bootstrap = arguments[0];
        // The threads of Streams would outlive a failure, and the test would wait for ever.
        Thread.currentThread().setUncaughtExceptionHandler((_, why) -> {
            why.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            Map<String, String> configs = Map.of("min.insync.replicas", "2");
            admin.createTopics(List.of(
                new NewTopic("lines", PARTITIONS, (short) 3).configs(configs),
                new NewTopic("counts", PARTITIONS, (short) 3).configs(configs)
            )).all().get();
        }
        AtomicReference<Throwable> failure = new AtomicReference<>();
        KafkaStreams streams = new KafkaStreams(topology(), new StreamsConfig(configs(arguments[1])));
        streams.setUncaughtExceptionHandler(why -> {
            failure.set(why);
            return StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
        AtomicBoolean isOver = new AtomicBoolean();
        Thread input = new Thread(() -> {
            try {
                while (System.in.read() >= 0) { }
            } catch (java.io.IOException why) {
                // Whoever held the other end is gone.
            }
            isOver.set(true);
        });
        input.setDaemon(true);
        input.start();
        Map<String, Long> written = new HashMap<>();
        Counts counts = new Counts();
        try (KafkaProducer<String, String> producer = producer()) {
            Random random = new Random(1);
            List<java.util.concurrent.Future<RecordMetadata>> sent = new ArrayList<>();
            boolean isCounting = false;
            while (!isOver.get()) {
                StringJoiner line = new StringJoiner(" ");
                for (int word = 0; word < 5; word++) {
                    // Some are much more common than others.
                    String chosen = "word-" + (int) (200 * random.nextDouble() * random.nextDouble());
                    line.add(chosen);
                    written.merge(chosen, 1L, Long::sum);
                }
                sent.add(producer.send(new ProducerRecord<>("lines", line.toString())));
                if (sent.size() % 5 == 0) Thread.sleep(10);
                if (!isCounting && sent.size() % 100 == 0 && counts.read() > 0) {
                    isCounting = true;
                    System.out.println("counting");
                }
                if (failure.get() != null) throw new IllegalStateException(failure.get());
            }
            producer.flush();
            // What was not kept would not be counted.
            for (var one : sent) one.get();
        }
        long progressed = System.nanoTime();
        while (!counts.latest.equals(written)) {
            if (counts.read() > 0) progressed = System.nanoTime();
            if (failure.get() != null) throw new IllegalStateException(failure.get());
            if (System.nanoTime() - progressed > PATIENCE.toNanos()) {
                written.forEach((word, count) -> {
                    Long counted = counts.latest.get(word);
                    if (!count.equals(counted)) System.out.println(word + ": " + counted + " of " + count);
                });
                throw new IllegalStateException("not all is counted, and no more comes; " + streams.state());
            }
        }
        if (!streams.close(Duration.ofSeconds(60))) throw new IllegalStateException("it does not close");
        counts.read();
        if (!counts.latest.equals(written)) throw new IllegalStateException("more is counted than was written");
        System.out.println("counted " + written.values().stream().mapToLong(Long::longValue).sum());
        System.exit(0);
    }

    static Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("lines")
            .flatMapValues(line -> List.of(line.split(" ")))
            .groupBy((key, word) -> word)
            .count()
            .toStream()
            .to("counts", Produced.with(Serdes.String(), Serdes.Long()));
        return builder.build();
    }

    static Map<String, Object> configs(String dir) {
        Map<String, Object> configs = new HashMap<>();
        configs.put("bootstrap.servers", bootstrap);
        configs.put("application.id", "word-count");
        configs.put("processing.guarantee", "exactly_once_v2");
        configs.put("state.dir", dir);
        configs.put("num.stream.threads", 2);
        configs.put("replication.factor", 3);
        configs.put("topic.min.insync.replicas", 2);
        configs.put("statestore.cache.max.bytes", 0);
        configs.put("default.key.serde", Serdes.StringSerde.class);
        configs.put("default.value.serde", Serdes.StringSerde.class);
        return configs;
    }

    static KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer());
    }

    /** What is committed of the counts. */
    static class Counts {
        final Map<String, Long> latest = new HashMap<>();
        final KafkaConsumer<String, Long> consumer = new KafkaConsumer<>(
            Map.of("bootstrap.servers", bootstrap, "isolation.level", "read_committed", "auto.offset.reset", "earliest"),
            new StringDeserializer(), new LongDeserializer()
        );

        Counts() {
            List<TopicPartition> all = new ArrayList<>();
            for (int partition = 0; partition < PARTITIONS; partition++) all.add(new TopicPartition("counts", partition));
            consumer.assign(all);
            consumer.seekToBeginning(all);
        }

        int read() {
            ConsumerRecords<String, Long> records = consumer.poll(Duration.ofMillis(100));
            for (ConsumerRecord<String, Long> record : records) {
                Long before = latest.put(record.key(), record.value());
                if (record.value() != (before == null ? 0 : before) + 1) {
                    throw new IllegalStateException(record.key() + " is counted " + record.value() + " after " + before);
                }
            }
            return records.count();
        }
    }
}
