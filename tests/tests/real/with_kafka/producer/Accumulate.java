import module java.base;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.clients.producer.internals.BufferPool;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.clients.producer.internals.ProducerBatch;
import org.apache.kafka.clients.producer.internals.RecordAccumulator;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * What Kafka's own producer makes of records that are sent at once: where each record goes, and the batches. Its defaults, a
 * consumer's, and the names of their exceptions come first.
 *
 * <p>Reads {@code topic NAME PARTITIONS BATCH_SIZE CODEC}, then a line for each of its records: timestamp, key, value and
 * pairs of header names and values, in hexadecimal digits after a {@code =}, or {@code -} for null.
 */
public class Accumulate {
    private static final long ROOM = 1L << 28;
    private static final HexFormat HEX = HexFormat.of();

    private final String topic;
    private final int partitions;
    private final Cluster cluster;
    private final RecordAccumulator accumulator;
    private Object sticky;
    private int switches;

    private Accumulate(String[] words) {
        topic = words[1];
        partitions = Integer.parseInt(words[2]);
        int batchSize = Integer.parseInt(words[3]);
        Node node = new Node(1, "host", 9092);
        List<PartitionInfo> known = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            known.add(new PartitionInfo(topic, partition, node, new Node[] {node}, new Node[] {node}));
        }
        cluster = new Cluster("cluster", List.of(node), known, Set.of(), Set.of());
        Metrics metrics = new Metrics();
        BufferPool pool = new BufferPool(ROOM, batchSize, metrics, Time.SYSTEM, "pool");
        accumulator = new RecordAccumulator(new LogContext(), batchSize, Compression.of(words[4]).build(), 0, 100, 1000,
            120000, metrics, "accumulator", Time.SYSTEM, null, pool);
    }

    static void main() throws Exception {
        ProducerConfig.configDef().defaultValues().forEach((name, value) -> System.out.println("default " + name + "=" + value));
        ConsumerConfig.configDef().defaultValues().forEach((name, value) -> System.out.println("default consumer:" + name + "=" + value));
        for (Errors error : Errors.values()) {
            if (error.exception() != null) System.out.println("error " + error.code() + "=" + error.exception().getClass().getSimpleName());
        }
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        StringBuilder said = new StringBuilder();
        Accumulate current = null;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] words = line.split(" ");
            if (words[0].equals("topic")) {
                if (current != null) current.end(said);
                current = new Accumulate(words);
                said.append(line).append('\n');
            } else {
                current.append(words, said);
            }
        }
        if (current != null) current.end(said);
        System.out.print(said);
    }

    private void append(String[] words, StringBuilder said) throws Exception {
        byte[] key = bytes(words[1]);
        Header[] headers = new Header[(words.length - 3) / 2];
        for (int index = 0; index < headers.length; index++) {
            String name = new String(bytes(words[3 + 2 * index]), StandardCharsets.UTF_8);
            headers[index] = new RecordHeader(name, bytes(words[4 + 2 * index]));
        }
        int partition = key == null ? RecordMetadata.UNKNOWN_PARTITION : BuiltInPartitioner.partitionForKey(key, partitions);
        int[] chosen = {0};
        RecordAccumulator.AppendCallbacks callbacks = new RecordAccumulator.AppendCallbacks() {
            @Override
            public void setPartition(int partition) {
                chosen[0] = partition;
                countSwitches();
            }

            @Override
            public void onCompletion(RecordMetadata metadata, Exception why) {}
        };
        long timestamp = Long.parseLong(words[0]);
        accumulator.append(topic, partition, timestamp, key, bytes(words[2]), headers, callbacks, 0, timestamp, cluster);
        said.append("record ").append(chosen[0]).append(' ').append(switches).append('\n');
    }

    /** Two partitions chosen one after the other may be the same one: what is kept of the choice is not. */
    private void countSwitches() {
        try {
            Field field = BuiltInPartitioner.class.getDeclaredField("stickyPartitionInfo");
            field.setAccessible(true);
            Object now = ((AtomicReference<?>) field.get(accumulator.getBuiltInPartitioner(topic))).get();
            if (now != sticky) switches++;
            sticky = now;
        } catch (ReflectiveOperationException why) {
            throw new IllegalStateException(why);
        }
    }

    private void end(StringBuilder said) {
        for (int partition = 0; partition < partitions; partition++) {
            var batches = accumulator.getDeque(new TopicPartition(topic, partition));
            if (batches == null) continue;
            for (ProducerBatch batch : batches) {
                batch.close();
                ByteBuffer buffer = batch.records().buffer();
                byte[] bytes = new byte[buffer.remaining()];
                buffer.get(bytes);
                said.append("batch ").append(partition).append(' ').append(HEX.formatHex(bytes)).append('\n');
            }
        }
    }

    private static byte[] bytes(String word) {
        return word.equals("-") ? null : HEX.parseHex(word.substring(1));
    }
}
