import module java.base;
import kafka.coordinator.transaction.*;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.*;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceResponse.PartitionResponse;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.coordinator.transaction.*;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.*;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import scala.Function1;
import scala.Option;
import scala.runtime.BoxedUnit;
import sun.reflect.ReflectionFactory;

/**
 * Kafka's coordinator of one transactional id, with a clock that moves when it is told to, a log that commits at once in the directory
 * that is its argument, and markers that arrive when they are told to.
 *
 * <p>Reads the lines of {@code hear}. To each it says the value of its latest record in hexadecimal digits, a blank, and its answer.
 */
public class Conclude implements Time {
    static { System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off"); }

    private static final String ID = "pay";
    private static final RequestLocal LOCAL = RequestLocal.noCaching();
    private static final BrokerTopicStats STATISTICS = new BrokerTopicStats(false);

    private final Replica replica = unconstructed(Replica.class);
    private final Markers markers = unconstructed(Markers.class);
    private final TransactionVersion version;
    private final TransactionConfig config;
    /** What is done again and again: every second. */
    private final List<Runnable> tasks = new ArrayList<>();
    private TransactionCoordinator coordinator;
    private int epoch;
    private long now, producerId;
    private String answer = "";

    private Conclude(File dir, Scanner words) throws Exception {
        version = TransactionVersion.fromFeatureLevel(words.nextShort());
        config = new TransactionConfig(words.nextInt(), 900_000, 1, (short) 1, 1 << 20, 1 << 16, 1, 1_000, 1_000, false, 1_000);
        Utils.delete(dir);
        replica.latest = "";
        replica.log = UnifiedLog.create(dir, new LogConfig(Map.of("segment.index.bytes", 4096)), 0, 0, new KafkaScheduler(1), STATISTICS,
            this, 1, new ProducerStateManagerConfig(1, false), 1, new LogDirFailureChannel(1), true, Optional.empty());
    }

    static void main(String[] arguments) throws Exception {
        var lines = new BufferedReader(new InputStreamReader(System.in));
        Conclude one = null;
        for (String line; (line = lines.readLine()) != null; ) {
            var words = new Scanner(line);
            var command = words.next();
            if (command.equals("begin")) {
                if (one != null) one.replica.log.close();
                one = new Conclude(new File(arguments[0], "__transaction_state-0"), words);
            } else {
                try { one.hear(command, words); } catch (IllegalStateException thrown) { one.say(thrown); }
            }
            System.out.println(one.replica.latest + " " + one.answer);
        }
    }

    private void hear(String command, Scanner words) {
        answer = "";
        switch (command) {
            case "find" -> replica.append(MemoryRecords.withRecords(Compression.NONE,
                new SimpleRecord(now, TransactionLog.keyToBytes(ID), HexFormat.of().parseHex(words.next()))));
            case "load" -> load();
            case "second" -> {
                now += 1_000;
                tasks.forEach(Runnable::run);
            }
            case "init" -> coordinator.handleInitProducerId(ID, words.nextInt(), false, false,
                Option.apply(words.hasNext() ? new ProducerIdAndEpoch(words.nextLong(), words.nextShort()) : null),
                told -> give(told.error(), told.producerId(), told.producerEpoch()), LOCAL);
            case "add" -> coordinator.handleAddPartitionsToTransaction(ID, words.nextLong(), words.nextShort(), partition(words),
                this::say, TransactionVersion.fromFeatureLevel(words.nextShort()), LOCAL);
            case "verify" -> coordinator.handleVerifyPartitionsInTransaction(ID, words.nextLong(), words.nextShort(), partition(words),
                told -> say(Errors.forCode(told.topicResults().iterator().next().resultsByPartition().iterator().next().partitionErrorCode())));
            case "end" -> coordinator.handleEndTransaction(ID, words.nextLong(), words.nextShort(), TransactionResult.forId(words.nextBoolean()),
                TransactionVersion.fromFeatureLevel(words.nextShort()), this::give, LOCAL);
            case "mark" -> say(markers.arrive());
            default -> throw new IllegalArgumentException(command);
        }
    }

    private void load() {
        tasks.clear();
        var scheduler = new KafkaScheduler(1) {
            public void startup() {}
            public ScheduledFuture<?> schedule(String name, Runnable task, long delay, long period) {
                if (period > 0) tasks.add(task);
                else task.run();
                return null;
            }
        };
        markers.states = new TransactionStateManager(1, scheduler, replica, null, config, this, new Metrics()) {
            public TransactionVersion transactionVersionLevel() { return version; }
        };
        coordinator = new TransactionCoordinator(config, scheduler, () -> () -> ++producerId, markers.states, markers, this, new LogContext());
        coordinator.startup(() -> 1, true);
        coordinator.onElection(0, ++epoch);
    }

    private BoxedUnit give(Errors error, Object producerId, Object epoch) {
        return say(error == Errors.NONE ? producerId + " " + epoch : error);
    }

    private BoxedUnit say(Object what) {
        answer = what.toString();
        return BoxedUnit.UNIT;
    }

    private static Set<TopicPartition> partition(Scanner words) {
        return Set.of(new TopicPartition("paid", words.nextInt()));
    }

    /** Its constructor would need a whole broker. */
    private static <T> T unconstructed(Class<T> of) throws Exception {
        return of.cast(ReflectionFactory.getReflectionFactory().newConstructorForSerialization(of, Object.class.getConstructor()).newInstance());
    }

    public long milliseconds() { return now; }
    public long nanoseconds() { return now * 1_000_000; }
    public void sleep(long milliseconds) { now += milliseconds; }

    static class Replica extends ReplicaManager {
        UnifiedLog log;
        String latest;

        Replica() { super(null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null); }

        void append(MemoryRecords records) {
            for (var record : records.records()) latest = record.hasValue() ? HexFormat.of().formatHex(Utils.toArray(record.value())) : "";
            try { log.appendAsLeader(records, 0, AppendOrigin.COORDINATOR); } catch (IOException failed) { throw new UncheckedIOException(failed); }
        }

        public void appendRecords(long timeout, short acks, boolean isInternal, AppendOrigin origin,
                scala.collection.Map<TopicIdPartition, MemoryRecords> records, Function1<Map<TopicIdPartition, PartitionResponse>, BoxedUnit> answer,
                Function1<scala.collection.Map<TopicIdPartition, RecordValidationStats>, BoxedUnit> statistics, RequestLocal local,
                scala.collection.Map<TopicPartition, VerificationGuard> guards, short version) {
            append(records.head()._2());
            answer.apply(Map.of(records.head()._1(), new PartitionResponse(Errors.NONE)));
        }

        public Option<UnifiedLog> getLog(TopicPartition any) { return Option.apply(log); }
        public Option<LogConfig> getLogConfig(TopicPartition any) { return Option.apply(log.config()); }
        public Option<Object> getLogEndOffset(TopicPartition any) { return Option.apply(log.logEndOffset()); }
        public TopicIdPartition topicIdPartition(TopicPartition partition) { return new TopicIdPartition(Uuid.ONE_UUID, partition); }
    }

    static class Markers extends TransactionMarkerChannelManager {
        TransactionStateManager states;
        private String marker;
        private Runnable completion;

        Markers() { super(null, null, null, null, null); }

        public void addTxnMarkersToSend(int epoch, TransactionResult result, TransactionMetadata prepared, TxnTransitMetadata complete) {
            var partitions = prepared.topicPartitions().stream().map(TopicPartition::partition).sorted().toList();
            marker = "%d %d %b %d %b %s".formatted(prepared.producerId(), prepared.producerEpoch(), result.id, epoch,
                prepared.clientTransactionVersion().supportsEpochBump(), partitions);
            completion = () -> states.appendTransactionToLog(ID, epoch, complete, error -> BoxedUnit.UNIT, error -> false, LOCAL);
            if (partitions.isEmpty()) arrive();
        }

        /** What they said, if any were on their way. */
        String arrive() {
            if (completion == null) return "";
            completion.run();
            completion = null;
            return marker;
        }

        public void removeMarkersForTxnTopicPartition(int any) { completion = null; }
        public void start() {}
    }
}
