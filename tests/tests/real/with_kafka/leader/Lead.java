import module java.base;
import java.lang.reflect.Proxy;
import kafka.cluster.DelayedOperations;
import kafka.cluster.Partition;
import org.apache.kafka.common.*;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.*;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.common.TopicIdPartition;
import org.apache.kafka.server.partition.*;
import org.apache.kafka.server.storage.log.*;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.checkpoint.OffsetCheckpoints;
import org.apache.kafka.storage.internals.log.*;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import scala.Option;

/**
 * Kafka's leader of one partition, broker 1, with its log in the directory that is its argument and a clock that moves when it is told to.
 *
 * <p>Reads the lines of {@code hear}, and to {@code look} says a line.
 */
public class Lead implements Time, AlterPartitionManager, AlterPartitionListener {
    static { System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off"); }

    private static final BrokerTopicStats STATISTICS = new BrokerTopicStats(false);
    private static final Option<Uuid> TOPIC = Option.apply(new Uuid(7, 7));

    private final UnifiedLog log;
    private final Partition partition;
    /** The epochs of the brokers that are not fenced. */
    private final Map<Integer, Long> brokers = new HashMap<>();
    private CompletableFuture<LeaderAndIsr> answer = CompletableFuture.completedFuture(null);
    private LeaderAndIsr proposal = new LeaderAndIsr(1, List.of());
    private String refusals = "";
    private long now = 1_700_000_000_000L;

    private Lead(File dir, Scanner words) throws Exception {
        Utils.delete(dir);
        var config = new LogConfig(Map.of("min.insync.replicas", words.nextInt(), "segment.index.bytes", 4096));
        log = UnifiedLog.create(dir, config, 0, 0, new KafkaScheduler(1), STATISTICS, this, 1, new ProducerStateManagerConfig(1, false), 1,
            new LogDirFailureChannel(1), true, Optional.empty());
        var nobodyWaits = new DelayedOperations(TOPIC, log.topicPartition(), null, null, null, null) {
            public void checkAndCompleteAll() {}
            public int numDelayedDelete() { return 0; }
        };
        partition = new Partition(log.topicPartition(), words.nextLong(), 1, () -> brokers.get(1), this, this, nobodyWaits, metadata(), null, this, TOPIC) {
            public void createLogIfNotExists(boolean isNew, boolean isFuture, OffsetCheckpoints noted, Option<Uuid> topic, Option<Uuid> dir) {}
        };
        partition.setLog(log, false);
    }

    static void main(String[] arguments) throws Exception {
        var lines = new BufferedReader(new InputStreamReader(System.in));
        Lead leader = null;
        for (String line; (line = lines.readLine()) != null; ) {
            var words = new Scanner(line);
            var command = words.next();
            if (command.equals("begin")) {
                if (leader != null) leader.log.close();
                leader = new Lead(new File(arguments[0], "led-0"), words);
            } else {
                try { leader.hear(command, words); } catch (ApiException refusal) { leader.refusals += refusal; }
            }
        }
    }

    private void hear(String command, Scanner words) throws Exception {
        switch (command) {
            case "second" -> {
                now += 1_000;
                if (now % (partition.replicaLagTimeMaxMs() / 2) == 0) {
                    partition.maybeShrinkIsr();
                    advance();
                }
            }
            case "brokers" -> {
                var before = Map.copyOf(brokers);
                brokers.clear();
                while (words.hasNext()) brokers.put(words.nextInt(), words.nextLong());
                if (!brokers.equals(before)) advance();
            }
            case "place" -> place(words.nextInt(), words.nextInt(), words.nextInt(), ids(words.next()), ids(words.next()));
            case "append" -> partition.appendRecordsToLeader(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(now, new byte[0])),
                AppendOrigin.CLIENT, 1, RequestLocal.noCaching(), VerificationGuard.SENTINEL, (short) 0);
            case "delete" -> partition.deleteRecordsOnLeader(-1);
            case "fetch" -> partition.fetchRecords(new FetchParams(words.nextInt(), words.nextLong(), 0, 0, 0, FetchIsolation.LOG_END, Optional.empty()),
                new FetchRequest.PartitionData(TOPIC.get(), words.nextLong(), words.nextLong(), 0, Optional.empty()), now, 0, true, true);
            case "agree" -> agree();
            case "refuse" -> {
                answer.completeExceptionally(Errors.valueOf(words.next()).exception());
                advance();
            }
            case "look" -> System.out.println(look(words.nextInt()) + refusals);
            default -> throw new IllegalArgumentException(command);
        }
    }

    /** Differs (`leader.rs`): Kafka goes on with fewer by the answer. It waits for the metadata, as ours does, where it is told that it is behind. */
    private void agree() {
        if (proposal.isr().containsAll(partition.partitionState().isr())) answer.complete(proposal.withPartitionEpoch(proposal.partitionEpoch() + 1));
        else answer.completeExceptionally(Errors.INVALID_UPDATE_VERSION.exception());
    }

    /** Differs (`leader.rs`): Kafka leaves that to the next records. */
    private void advance() throws Exception {
        var raise = Partition.class.getDeclaredMethod("maybeIncrementLeaderHW", UnifiedLog.class, long.class);
        raise.setAccessible(true);
        if (partition.isLeader()) raise.invoke(partition, log, now);
    }

    private void place(int leader, int leaderEpoch, int partitionEpoch, int[] replicas, int[] inSync) {
        var placed = new PartitionRegistration.Builder().setLeader(leader).setLeaderEpoch(leaderEpoch).setPartitionEpoch(partitionEpoch)
            .setReplicas(replicas).setIsr(inSync).setDirectories(DirectoryId.unassignedArray(replicas.length))
            .setLeaderRecoveryState(LeaderRecoveryState.RECOVERED).build();
        if (leader == 1) partition.makeLeader(placed, false, null, TOPIC, Option.empty());
        else partition.makeFollower(placed, false, null, TOPIC, Option.empty());
    }

    private String look(int epoch) {
        var state = partition.partitionState();
        var proposed = answer.isDone() ? List.of()
            : proposal.isrWithBrokerEpoch().stream().map(one -> "(" + one.brokerId() + ", " + one.brokerEpoch() + ")").sorted().toList();
        var end = partition.lastOffsetForLeaderEpoch(Optional.empty(), epoch, true);
        return "high %d; low %d; in sync %s; maximal %s; proposed %s; enough %b; end known %b; epoch (%d, %d)".formatted(log.highWatermark(),
            Math.max(0, partition.lowWatermarkIfLeader()), new TreeSet<>(state.isr()), new TreeSet<>(state.maximalIsr()), proposed,
            !partition.isUnderMinIsr(), isEndKnown(), end.leaderEpoch(), end.endOffset());
    }

    private boolean isEndKnown() {
        try {
            partition.fetchOffsetForTimestamp(-1, Option.apply(IsolationLevel.READ_UNCOMMITTED), Optional.empty(), true, Option.empty());
            return true;
        } catch (OffsetNotAvailableException unknown) {
            return false;
        }
    }

    private MetadataCache metadata() {
        return (MetadataCache) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { MetadataCache.class },
            (self, method, broker) -> switch (method.getName()) {
                case "getAliveBrokerEpoch" -> Optional.ofNullable(brokers.get(broker[0]));
                case "hasAliveBroker" -> brokers.containsKey(broker[0]);
                case "isBrokerFenced" -> !brokers.containsKey(broker[0]);
                case "isBrokerShuttingDown" -> false;
                default -> throw new UnsupportedOperationException(method.getName());
            });
    }

    private static int[] ids(String digits) { return digits.chars().map(Character::getNumericValue).toArray(); }

    public CompletableFuture<LeaderAndIsr> submit(TopicIdPartition any, LeaderAndIsr wanted) {
        proposal = wanted;
        return answer = new CompletableFuture<>();
    }

    public void start() {}
    public void shutdown() {}
    public void markIsrExpand() {}
    public void markIsrShrink() {}
    public void markFailed() {}
    public long milliseconds() { return now; }
    public long nanoseconds() { return now * 1_000_000; }
    public void sleep(long milliseconds) { now += milliseconds; }
}
