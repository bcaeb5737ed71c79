import module java.base;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metadata.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.*;
import org.apache.kafka.coordinator.group.*;
import org.apache.kafka.coordinator.group.classic.*;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.modern.consumer.*;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.image.*;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.apache.kafka.timeline.SnapshotRegistry;

/**
 * Kafka's group coordinator, with a clock that moves when it is told to and a log that commits at once.
 *
 * <p>Reads the commands of {@code hear}, each a text as {@code writeUTF} has it. After each it writes the frames of the answers that have
 * become due, and a frame of nothing.
 */
public class Coordinate implements Time, Timer {
    static { System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off"); }

    private static final DataInputStream IN = new DataInputStream(System.in);
    private static final DataOutputStream OUT = new DataOutputStream(new BufferedOutputStream(System.out));
    private static final String GROUP = "group";
    private static final long LATEST = SnapshotRegistry.LATEST_EPOCH;

    private final GroupCoordinatorConfig config;
    private final List<CoordinatorRecord> log = new ArrayList<>();
    private final List<ByteBuffer> answers = new ArrayList<>();
    private final TreeMap<Long, List<TimerTask>> tasks = new TreeMap<>();
    /** By the ids of static members that do not begin with it, their instance. */
    private final Map<String, String> instances = new HashMap<>();
    private MetadataImage image = MetadataImage.EMPTY;
    private GroupCoordinatorShard shard;
    private CoordinatorTimer<CoordinatorRecord> timer;
    private long offset, now = 1_700_000_000_000L;

    private Coordinate(String[] words) throws Exception {
        var configs = new HashMap<String, String>();
        for (int at = 1; at < words.length; at += 2) configs.put(words[at], words[at + 1]);
        // It would assign a little after it has answered, and once a second at most.
        configs.put("group.consumer.assignment.interval.ms", "0");
        configs.put("group.consumer.assignor.offload.enable", "false");
        config = GroupCoordinatorConfig.fromProps(configs);
        load();
    }

    static void main() throws Exception {
        for (Coordinate coordinator = null; ; OUT.writeInt(0), OUT.flush()) {
            var words = IN.readUTF().split(" ");
            if (words[0].equals("begin")) coordinator = new Coordinate(words);
            else coordinator.hear(words);
        }
    }

    private void hear(String[] words) throws Exception {
        switch (words[0]) {
            case "request" -> answer(ByteBuffer.wrap(IN.readNBytes(IN.readInt())));
            case "wait" -> advanceClock(Long.parseLong(words[1]));
            case "restart" -> load();
            case "topic" -> setTopic(words[1], new Uuid(0, Long.parseLong(words[2])), Integer.parseInt(words[3]));
            default -> throw new IllegalArgumentException(words[0]);
        }
        advanceClock(0);
        for (var answer : answers) {
            OUT.writeInt(answer.remaining());
            OUT.write(Utils.toArray(answer));
        }
        answers.clear();
    }

    private void load() throws Exception {
        tasks.clear();
        var context = new LogContext();
        CoordinatorShardScheduler<CoordinatorRecord> scheduler = (name, operation) -> CompletableFuture.supplyAsync(() -> write(operation.generate()), Runnable::run);
        shard = new GroupCoordinatorShard.Builder(config, new GroupConfigManager(config, ShareGroupConfig.fromProps(Map.of())))
            .withAuthorizerPlugin(Optional.empty()).withLogContext(context).withTime(this)
            .withTimer(timer = new CoordinatorTimerImpl<>(context, this, scheduler))
            .withExecutor(new CoordinatorExecutorImpl<>(context, null, scheduler))
            .withCoordinatorMetrics(new GroupCoordinatorMetrics()).withSnapshotRegistry(new SnapshotRegistry(context))
            .withTopicPartition(new TopicPartition("__consumer_offsets", 0)).build();
        for (var record : log) shard.replay(offset++, -1, (short) -1, record);
        orderMembers(false);
        shard.onLoaded(new KRaftCoordinatorMetadataImage(image));
        if (group() instanceof ConsumerGroup group) for (var member : group.members().values()) keepOwnTimeouts(member);
    }

    private void setTopic(String name, Uuid id, int partitions) {
        var delta = new MetadataDelta.Builder().setImage(image).build();
        var before = image.topics().getTopic(name);
        var isDeleted = before != null && !before.id().equals(id);
        if (isDeleted) delta.replay(new RemoveTopicRecord().setTopicId(before.id()));
        if (isDeleted || before == null) delta.replay(new TopicRecord().setName(name).setTopicId(id));
        for (int index = 0; index < partitions; index++) delta.replay(new PartitionRecord().setTopicId(id).setPartitionId(index));
        image = delta.apply(new MetadataProvenance(image.offset() + 1, 0, now, true));
        shard.onMetadataUpdate(new KRaftCoordinatorMetadataDelta(delta), new KRaftCoordinatorMetadataImage(image));
        if (isDeleted) write(shard.onTopicsDeleted(List.of(new GroupCoordinatorShard.DeletedTopic(before.id(), name))));
    }

    private void answer(ByteBuffer frame) {
        var header = RequestHeader.parse(frame);
        var context = new RequestContext(header, "", InetAddress.getLoopbackAddress(), null, null, null, null, false);
        var request = context.parseRequest(frame).request;
        CompletableFuture<? extends ApiMessage> answer;
        try {
            answer = switch (request) {
                case JoinGroupRequest join -> join(context, join.data());
                case SyncGroupRequest sync -> sync(context, sync.data());
                default -> CompletableFuture.completedFuture(answerAtOnce(context, request.data()));
            };
        } catch (RuntimeException refusal) {
            answer = CompletableFuture.completedFuture(request.getErrorResponse(refusal).data());
        }
        var own = header.toResponseHeader();
        answer.thenAccept(data -> answers.add(RequestUtils.serialize(own.data(), own.headerVersion(),
            data instanceof JoinGroupResponseData joined ? new JoinGroupResponse(joined, header.apiVersion()).data() : data, header.apiVersion())));
    }

    private CompletableFuture<JoinGroupResponseData> join(RequestContext context, JoinGroupRequestData request) {
        var answer = new CompletableFuture<JoinGroupResponseData>();
        var instance = request.groupInstanceId();
        answer.thenAccept(joined -> {
            if (instance != null && !joined.memberId().startsWith(instance)) instances.put(joined.memberId(), instance);
        });
        var before = group() instanceof ClassicGroup group ? group.staticMemberId(instance) : null;
        write(shard.classicGroupJoin(context, request, answer, true));
        awaitSyncOfSuccessor(instance, before);
        return answer;
    }

    private CompletableFuture<SyncGroupResponseData> sync(RequestContext context, SyncGroupRequestData request) {
        var answer = new CompletableFuture<SyncGroupResponseData>();
        write(shard.classicGroupSync(context, request, answer));
        return answer;
    }

    private ApiMessage answerAtOnce(RequestContext context, ApiMessage request) {
        return switch (request) {
            case HeartbeatRequestData it -> write(shard.classicGroupHeartbeat(context, it));
            case LeaveGroupRequestData it -> write(shard.classicGroupLeave(context, it));
            case ConsumerGroupHeartbeatRequestData it -> write(shard.consumerGroupHeartbeat(context, it));
            case OffsetCommitRequestData it -> {
                it.topics().forEach(topic -> topic.setTopicId(image.topics().getTopic(topic.name()).id()));
                yield write(shard.commitOffset(context, it));
            }
            case OffsetFetchRequestData it ->
                new OffsetFetchResponseData().setGroups(List.of(shard.fetchOffsets(it.groups().getFirst(), LATEST)));
            case DescribeGroupsRequestData it ->
                new DescribeGroupsResponseData().setGroups(shard.describeGroups(context, it.groups(), LATEST));
            case ConsumerGroupDescribeRequestData it ->
                new ConsumerGroupDescribeResponseData().setGroups(shard.consumerGroupDescribe(it.groupIds(), LATEST));
            default -> throw new AssertionError("not of a group: " + request);
        };
    }

    private <T> T write(CoordinatorResult<T, CoordinatorRecord> result) {
        for (var record : result.records()) {
            if (result.replayRecords()) shard.replay(offset++, -1, (short) -1, record);
            log.add(record);
            // As after compaction: before it, offsets that are gone bring their group back until the next look for expired ones.
            if (record.value() == null && record.key() instanceof OffsetCommitKey) log.removeIf(old -> old.key().equals(record.key()));
        }
        if (result.appendFuture() != null) result.appendFuture().complete(null);
        orderMembers(true);
        if (group() instanceof ClassicGroup group) forgetWhatIsOver(group);
        return result.response();
    }

    /** Differs (ConsumerGroupHeartbeat): a new coordinator of Kafka's times classic members, and those that are away, as it does the others. */
    private void keepOwnTimeouts(ConsumerGroupMember member) throws Exception {
        if (member.useClassicProtocol() || member.memberEpoch() < 0) {
            timer.cancel(GroupMetadataManager.groupRebalanceTimeoutKey(GROUP, member.memberId()));
        }
        if (!member.useClassicProtocol()) return;
        var schedule = GroupMetadataManager.class.getDeclaredMethod("scheduleConsumerGroupSessionTimeout", String.class, String.class, int.class);
        schedule.setAccessible(true);
        schedule.invoke(get(shard, "groupMetadataManager"), GROUP, member.memberId(), member.classicProtocolSessionTimeout().get());
    }

    /** Differs (JoinGroup): Kafka keeps the time-outs of a consumer group that is no more, and the news of a newcomer long gone. */
    private void forgetWhatIsOver(ClassicGroup group) {
        if (group.isEmpty()) group.setNewMemberAdded(false);
        for (var member : group.allMemberIds()) {
            for (var kind : List.of("join", "sync")) timer.cancel(kind + "-" + GROUP + "-" + member);
        }
    }

    /** Differs (SyncGroup): Kafka goes on waiting for the id that a static member had before it was restarted. */
    private void awaitSyncOfSuccessor(String instance, String before) {
        if (group() instanceof ClassicGroup group && group.allPendingSyncMembers().remove(before)) {
            group.addPendingSyncMember(group.staticMemberId(instance));
        }
    }

    /** Who leads a classic group next is whoever comes first in a hash table of drawn ids. Here it is the first by name, as with us. */
    private void orderMembers(boolean choosesLeader) {
        if (!(group() instanceof ClassicGroup group) || get(group, "members") instanceof TreeMap) return;
        var ordered = new TreeMap<String, ClassicGroupMember>(Comparator.comparing(id -> instances.getOrDefault(id, "") + id));
        group.allMembers().forEach(member -> ordered.put(member.memberId(), member));
        set(group, "members", ordered);
        if (choosesLeader) set(group, "leaderId", ordered.keySet().stream().findFirst());
    }

    private Object group() {
        return ((Map<?, ?>) get(get(shard, "groupMetadataManager"), "groups")).get(GROUP);
    }

    private static Object get(Object of, String name) {
        try { return field(of, name).get(of); } catch (ReflectiveOperationException missing) { throw new AssertionError(missing); }
    }

    private static void set(Object of, String name, Object value) {
        try { field(of, name).set(of, value); } catch (ReflectiveOperationException missing) { throw new AssertionError(missing); }
    }

    private static Field field(Object of, String name) throws NoSuchFieldException {
        var field = of.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    public boolean advanceClock(long milliseconds) {
        var end = now + milliseconds;
        while (!tasks.isEmpty() && tasks.firstKey() <= end) {
            now = tasks.firstKey();
            tasks.remove(now).forEach(TimerTask::run);
        }
        now = end;
        return true;
    }

    public void add(TimerTask task) { tasks.computeIfAbsent(now + task.delayMs, at -> new ArrayList<>()).add(task); }
    public int size() { return tasks.size(); }
    public void close() {}
    public long milliseconds() { return now; }
    public long nanoseconds() { return now * 1_000_000; }
    public void sleep(long milliseconds) { advanceClock(milliseconds); }
}
