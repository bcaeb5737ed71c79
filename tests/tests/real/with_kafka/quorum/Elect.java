import module java.base;
import org.apache.kafka.common.*;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.*;
import org.apache.kafka.raft.internals.*;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.util.KafkaScheduler;

/**
 * One member of Kafka's quorum, with its log in the directory that is its argument. Its milliseconds are our microseconds.
 *
 * <p>To {@code TIME DRAWN} and a line of {@code hear} it says its answer, if any, and its state; to {@code asks ID} what it has to ask there.
 */
public class Elect implements Time, NetworkChannel, QuorumStateStore, ExpirationService, MemoryPool {
    static { System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off"); }

    private static final TopicPartition LOG = Topic.CLUSTER_METADATA_TOPIC_PARTITION;
    private static final ListenerName LISTENER = new ListenerName("CONTROLLER");
    private static final InetSocketAddress ADDRESS = InetSocketAddress.createUnresolved("member", 1);
    private static final Endpoints ENDPOINTS = Endpoints.fromInetSocketAddresses(Map.of(LISTENER, ADDRESS));
    private static final ByteBuffer BATCH = ByteBuffer.allocate(KafkaRaftClient.MAX_BATCH_SIZE_BYTES);
    /** Kafka takes who never fetched to have done so at -1, which must be long ago. */
    private static final long BEGUN = 1_700_000_000_000L;

    private final int id;
    private final Map<Integer, InetSocketAddress> voters = new TreeMap<>();
    private final QuorumConfig config;
    private final RaftLog log;
    private final Map<Integer, ApiMessage> asked = new HashMap<>();
    private final RaftMessageQueue queue = new BlockingMessageQueue() {
        public Optional<QueueEntry> poll(long timeout) { return super.poll(0); }
        public void wakeup() {}
    };
    private KafkaRaftClient<String> client;
    private QuorumState quorum;
    private RequestManager requests;
    private Optional<ElectionState> kept = Optional.empty();
    private long now = BEGUN;
    private int drawn;
    /** The most that it knew of: Kafka forgets it when it is elected, and when it resigns. */
    private long committed;

    private Elect(File dir, Words words) throws Exception {
        id = words.number();
        IntStream.rangeClosed(1, words.number()).forEach(voter -> voters.put(voter, ADDRESS));
        var times = new HashMap<>(Map.of("controller.quorum.append.linger.ms", 0));
        for (var name : List.of("election.timeout", "fetch.timeout", "election.backoff.max")) times.put("controller.quorum." + name + ".ms", words.number());
        config = new QuorumConfig(new AbstractConfig(QuorumConfig.CONFIG_DEF, times, false));
        Utils.delete(dir);
        var logConfig = new MetadataLogConfig(new AbstractConfig(MetadataLogConfig.CONFIG_DEF, Map.of(), false));
        log = KafkaRaftLog.createLog(LOG, Uuid.METADATA_TOPIC_ID, dir, this, new KafkaScheduler(1), logConfig, id);
    }

    static void main(String[] arguments) throws Exception {
        var lines = new BufferedReader(new InputStreamReader(System.in));
        Elect member = null;
        for (String line; (line = lines.readLine()) != null; ) {
            var words = new Words(line);
            var first = words.nextToken();
            if (first.equals("begin")) {
                if (member != null) member.log.close();
                member = new Elect(new File(arguments[0], LOG.toString()), words);
            } else try {
                System.out.println(first.equals("asks") ? member.say(member.asked.get(words.number())) : member.hear(Long.parseLong(first), words));
            } catch (RuntimeException thrown) {
                System.out.println(thrown);
            }
        }
    }

    private String hear(long time, Words words) throws Exception {
        now = BEGUN + time;
        drawn = words.number();
        var said = "";
        switch (words.nextToken()) {
            case "start" -> start();
            case "resign" -> client.resign(quorum.epoch());
            case "append" -> {
                client.prepareAppend(quorum.epoch(), List.of("a"));
                client.schedulePreparedAppend();
            }
            case "question" -> said = say(ask(question(words))) + ", ";
            case "answer" -> {
                var from = new Node(words.number(), "member", 1);
                requests.onRequestSent(from, 0, now);
                queue.add(new RaftResponse.Inbound(0, answer(words), from));
                client.poll();
            }
        }
        // Each poll takes one step. With all its links free it shows all that it has to ask.
        for (int step = 0; step < 3; step++) {
            requests.resetAll();
            client.poll();
        }
        return said + state() + (quorum.isLeader() ? ", " + described() : "");
    }

    private void start() throws Exception {
        client = new KafkaRaftClient<>(OptionalInt.of(id), new Uuid(id, id), new StringSerde(), this, log, this, this, new LogContext(), false,
            "cluster", List.of(), ENDPOINTS, new SupportedVersionRange((short) 1), config);
        field(client, "messageQueue").set(client, queue);
        field(client, "memoryPool").set(client, this);
        field(client, "random").set(client, new Random() { public int nextInt(int bound) { return drawn % bound; } });
        client.initialize(voters, this, new Metrics(), _ -> {});
        quorum = (QuorumState) field(client, "quorum").get(client);
        requests = (RequestManager) field(client, "requestManager").get(client);
        committed = 0;
    }

    private ApiMessage ask(ApiMessage question) throws Exception {
        var answer = client.handle(new RaftRequest.Inbound(LISTENER, 0, question.highestSupportedVersion(), question, now));
        client.poll();
        // Differs (`end_quorum_epoch.rs`).
        if (question instanceof EndQuorumEpochRequestData end && quorum.isFollower() && end.topics().getFirst().partitions().getFirst().leaderEpoch() == quorum.epoch()) {
            field(quorum.followerStateOrThrow(), "hasFetchedFromLeader").set(quorum.followerStateOrThrow(), false);
        }
        return answer.toCompletableFuture().getNow(null).data();
    }

    private String state() throws Exception {
        var role = (EpochState) field(quorum, "state").get(quorum);
        long left = quorum.isLeader() || quorum.isObserver() ? BEGUN - now
            : role instanceof FollowerState follower ? follower.remainingFetchTimeMs(now)
            : (long) role.getClass().getMethod("remainingElectionTimeMs", long.class).invoke(role, now);
        committed = Math.max(committed, client.highWatermark().orElse(0));
        return line(role.name().toLowerCase(), "until", now + left - BEGUN, "epoch", quorum.epoch(), "leader", quorum.leaderIdOrSentinel(),
            "voted", quorum.votedKey().map(ReplicaKey::id).orElse(-1), "log", log.lastFetchedEpoch(), log.endOffset().offset(), "committed", committed);
    }

    private String described() throws Exception {
        var told = ((DescribeQuorumResponseData) ask(RaftUtil.singletonDescribeQuorumRequest(LOG))).topics().getFirst().partitions().getFirst();
        return told.highWatermark() + told.currentVoters().stream().filter(it -> it.replicaId() != id)
            .map(it -> line("", it.replicaId() + ":", it.logEndOffset(), Math.max(-1, it.lastFetchTimestamp() - BEGUN), Math.max(-1, it.lastCaughtUpTimestamp() - BEGUN)))
            .sorted().collect(Collectors.joining());
    }

    private ApiMessage question(Words words) {
        var kind = words.nextToken();
        int epoch = words.number(), from = words.number();
        return switch (kind) {
            case "vote" -> RaftUtil.singletonVoteRequest(LOG, null, epoch, key(from), key(id), words.number(), words.number(), words.is("true"));
            case "lead" -> RaftUtil.singletonBeginQuorumEpochRequest(LOG, null, epoch, from, ENDPOINTS, key(id));
            case "end" -> RaftUtil.singletonEndQuorumEpochRequest(LOG, null, epoch, from, words.nextToken().chars().mapToObj(digit -> key(digit - '0')).toList());
            default -> RaftUtil
                .singletonFetchRequest(LOG, log.topicId(), it -> it.setCurrentLeaderEpoch(epoch).setLastFetchedEpoch(words.number()).setFetchOffset(words.number()))
                .setReplicaId(from).setMaxBytes(1);
        };
    }

    private ApiMessage answer(Words words) {
        var kind = words.nextToken();
        int epoch = words.number(), leader = words.number();
        var error = Errors.valueOf(words.nextToken());
        short version = 1;
        return switch (kind) {
            case "vote" -> RaftUtil.singletonVoteResponse(LISTENER, version, Errors.NONE, LOG, error, epoch, leader, words.is("granted"), ENDPOINTS);
            case "lead" -> RaftUtil.singletonBeginQuorumEpochResponse(LISTENER, version, Errors.NONE, LOG, error, epoch, leader, ENDPOINTS);
            case "end" -> RaftUtil.singletonEndQuorumEpochResponse(LISTENER, version, Errors.NONE, LOG, error, epoch, leader, ENDPOINTS);
            default -> RaftUtil.singletonFetchResponse(LISTENER, version, LOG, log.topicId(), Errors.NONE, leader, ENDPOINTS, it -> {
                it.setErrorCode(error.code()).currentLeader().setLeaderEpoch(epoch).setLeaderId(leader);
                if (words.is("diverging")) it.divergingEpoch().setEpoch(words.number()).setEndOffset(words.number());
                if (words.hasMoreTokens() && it.setHighWatermark(words.number()).highWatermark() == 0) it.setHighWatermark(-1);
                if (words.hasMoreTokens()) it.setRecords(MemoryRecords.withRecords(words.number(), Compression.NONE, words.number(), new SimpleRecord(now, new byte[1])));
            });
        };
    }

    private String say(ApiMessage message) {
        if (message instanceof VoteRequestData vote) {
            var it = vote.topics().getFirst().partitions().getFirst();
            return line("vote", it.replicaEpoch(), it.replicaId(), it.lastOffsetEpoch(), it.lastOffset(), it.preVote());
        } else if (message instanceof BeginQuorumEpochRequestData begin) {
            return line("lead", begin.topics().getFirst().partitions().getFirst().leaderEpoch(), id);
        } else if (message instanceof EndQuorumEpochRequestData end) {
            var it = end.topics().getFirst().partitions().getFirst();
            // Differs (`end_quorum_epoch.rs`).
            var named = it.preferredSuccessors().isEmpty() ? voters.keySet().stream().filter(voter -> voter != id) : it.preferredSuccessors().stream();
            return line("end", it.leaderEpoch(), id, named.map(String::valueOf).collect(Collectors.joining()));
        } else if (message instanceof FetchRequestData fetch) {
            var it = fetch.topics().getFirst().partitions().getFirst();
            return line("fetch", it.currentLeaderEpoch(), id, it.lastFetchedEpoch(), it.fetchOffset());
        } else if (message instanceof VoteResponseData vote) {
            var it = vote.topics().getFirst().partitions().getFirst();
            return line(it.leaderEpoch(), it.leaderId(), unless(it.errorCode(), it.voteGranted() ? "granted" : "refused"));
        } else if (message instanceof BeginQuorumEpochResponseData begin) {
            var it = begin.topics().getFirst().partitions().getFirst();
            return line(it.leaderEpoch(), it.leaderId(), unless(it.errorCode(), "heard"));
        } else if (message instanceof EndQuorumEpochResponseData end) {
            var it = end.topics().getFirst().partitions().getFirst();
            return line(it.leaderEpoch(), it.leaderId(), unless(it.errorCode(), "heard"));
        }
        var it = ((FetchResponseData) message).responses().getFirst().partitions().getFirst();
        var parts = it.divergingEpoch();
        var said = parts.epoch() >= 0 ? line("diverging", parts.epoch(), parts.endOffset()) : line("fetched", Math.max(0, it.highWatermark()));
        for (var batch : ((Records) it.records()).batches()) said = line(said, batch.baseOffset(), batch.partitionLeaderEpoch());
        return line(it.currentLeader().leaderEpoch(), it.currentLeader().leaderId(), unless(it.errorCode(), said));
    }

    private static String unless(short error, String said) { return Errors.forCode(error) + (error == 0 ? " " + said : ""); }
    private static String line(Object... words) { return Stream.of(words).map(String::valueOf).collect(Collectors.joining(" ")); }
    private static ReplicaKey key(int id) { return ReplicaKey.of(id, new Uuid(id, id)); }

    private static Field field(Object of, String name) throws Exception {
        var field = of.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static class Words extends StringTokenizer {
        Words(String line) { super(line); }
        int number() { return Integer.parseInt(nextToken()); }
        boolean is(String word) { return hasMoreTokens() && nextToken().equals(word); }
    }

    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        if (!(request.data() instanceof UpdateRaftVoterRequestData)) asked.put(request.destination().id(), request.data());
        return new CompletableFuture<>();
    }

    public int newCorrelationId() { return 0; }
    public ListenerName listenerName() { return LISTENER; }
    public void close() {}
    public Optional<ElectionState> readElectionState() { return kept; }
    public void writeElectionState(ElectionState state, KRaftVersion version) { kept = Optional.of(state); }
    public Path path() { return null; }
    public void clear() {}
    public <T> CompletableFuture<T> failAfter(long timeout) { return new CompletableFuture<>(); }
    public ByteBuffer tryAllocate(int size) { return BATCH.clear(); }
    public void release(ByteBuffer batch) {}
    public long size() { return BATCH.capacity(); }
    public long availableMemory() { return size(); }
    public boolean isOutOfMemory() { return false; }
    public long milliseconds() { return now; }
    public long nanoseconds() { return now * 1_000_000; }
    public void sleep(long milliseconds) { now += milliseconds; }
}
