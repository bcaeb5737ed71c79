import module java.base;
import java.lang.reflect.Proxy;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metadata.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.controller.*;
import org.apache.kafka.controller.metrics.QuorumControllerMetrics;
import org.apache.kafka.metadata.*;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * What Kafka's controller would decide. It follows a log that it is given, and not its own decisions.
 *
 * <p>Reads {@code begin}, {@code record HEX}, {@code at MILLISECONDS}, {@code fail-over}, and the requests of {@code decide}. To a
 * request it says its reply, a bar, and its records in hexadecimal digits.
 */
public class Decide {
    // Every refusal would be logged.
    static { System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off"); }

    private static final int BROKERS = 4;
    private static final HexFormat HEX = HexFormat.of();
    private static final MetadataRecordSerde SERDE = MetadataRecordSerde.INSTANCE;
    private static final Map<String, VersionRange> SUPPORTED = QuorumFeatures.defaultSupportedFeatureMap(false);
    private static final ControllerRequestContext CONTEXT = new ControllerRequestContext(
        new RequestHeaderData().setRequestApiVersion((short) 3), KafkaPrincipal.ANONYMOUS, OptionalLong.empty());

    private Object features, configs, replication;
    private ClusterControlManager cluster;
    private long now, nextOffset;
    private Iterator<String> words;
    private List<ApiMessageAndVersion> records;

    static void main() throws Throwable {
        var controller = new Decide();
        var lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = lines.readLine()) != null; ) controller.hear(line);
    }

    private void hear(String line) throws Throwable {
        words = List.of(line.split(" ")).iterator();
        var verb = words.next();
        switch (verb) {
            case "begin" -> begin();
            case "record" -> replay(HEX.parseHex(words.next()));
            case "at" -> now = number();
            case "fail-over" -> {
                cluster.deactivate();
                cluster.activate();
            }
            default -> answer(verb);
        }
    }

    private void begin() throws Throwable {
        now = nextOffset = 0;
        var time = new Time() {
            public long milliseconds() { return now; }
            public long nanoseconds() { return now * 1_000_000; }
            public void sleep(long milliseconds) { now += milliseconds; }
        };
        var handler = Class.forName(ClusterControlManager.class.getName() + "$BrokerShutdownHandler");
        InvocationHandler onShutdown = (proxy, method, with) -> call(replication, "handleBrokerShutdown", with);
        features = build(FeatureControlManager.class, Map.of("QuorumFeatures", new QuorumFeatures(1, SUPPORTED, List.of(1))));
        configs = build(ConfigurationControlManager.class,
            Map.of("FeatureControl", features, "KafkaConfigSchema", KafkaRaftServer.configSchema(), "NodeId", 1));
        cluster = build(ClusterControlManager.class, Map.of(
            "FeatureControlManager", features, "ClusterId", "cluster", "Time", time, "SessionTimeoutNs", 9_000_000_000L,
            "Metrics", new QuorumControllerMetrics(Optional.empty(), time, 9_000),
            "BrokerShutdownHandler", Proxy.newProxyInstance(handler.getClassLoader(), new Class<?>[] {handler}, onShutdown)));
        replication = build(ReplicationControlManager.class,
            Map.of("FeatureControl", features, "ConfigurationControl", configs, "ClusterControl", cluster));
        cluster.activate();
    }

    private void replay(byte[] bytes) throws Throwable {
        var record = SERDE.read(new ByteBufferAccessor(ByteBuffer.wrap(bytes)), bytes.length).message();
        if (record instanceof RegisterBrokerRecord registration) cluster.replay(registration, nextOffset);
        for (var part : List.of(features, configs, cluster, replication)) {
            for (var method : part.getClass().getMethods()) {
                var takesIt = Arrays.equals(method.getParameterTypes(), new Class<?>[] {record.getClass()});
                if (takesIt && method.getName().equals("replay")) method.invoke(part, record);
            }
        }
        if (record instanceof ClearElrRecord cleared) forgetEligible(cleared.topicName());
        nextOffset++;
    }

    /**
     * A ClearElrRecord leaves its index of who is eligible where as it was, so that it later edits partitions twice, or those that a
     * broker has nothing to do with. This makes the index what it would be after a start from a snapshot.
     */
    private void forgetEligible(String name) throws Throwable {
        for (var topic : ((Map<?, ?>) call(replication, "findAllTopicIds", Long.MAX_VALUE)).entrySet()) {
            if (!name.isEmpty() && !name.equals(topic.getKey())) continue;
            for (int broker = 1; broker <= BROKERS; broker++) {
                call(call(replication, "brokersToElrs"), "removeTopicEntryForBroker", topic.getValue(), broker);
            }
        }
    }

    private void answer(String verb) throws Throwable {
        var said = new StringBuilder();
        records = List.of();
        try {
            said.append(decide(verb));
        } catch (ApiException refused) {
            said.append(Errors.forException(refused).code());
        } catch (RuntimeException thrown) {
            said.append(thrown);
        }
        said.append('|');
        for (var record : records) {
            var sizes = new ObjectSerializationCache();
            var bytes = ByteBuffer.allocate(SERDE.recordSize(record, sizes));
            SERDE.write(record, sizes, new ByteBufferAccessor(bytes));
            said.append(' ').append(HEX.formatHex(bytes.array()));
        }
        System.out.println(said);
    }

    /** The reply: an error code, or more. */
    private Object decide(String verb) throws Throwable {
        switch (verb) {
            case "register": return register(number());
            case "heartbeat": return heartbeat(number());
            case "create": return create(words.next());
            case "grow": return grow();
            case "alter": return alter();
            case "elect": return elect();
            case "reassign": return reassign();
            case "configure": return configure();
            case "feature": return feature(words.next(), (short) number());
            case "unregister": ask(replication, "unregisterBroker", number()); return 0;
            case "balance": ask(replication, "maybeBalancePartitionLeaders"); return 0;
            case "elect-uncleanly": ask(replication, "maybeElectUncleanLeaders"); return 0;
            case "expire": return expire();
            default: throw new IllegalArgumentException(verb);
        }
    }

    private Object register(int broker) throws Throwable {
        var request = new BrokerRegistrationRequestData().setClusterId("cluster").setBrokerId(broker).setRack(null)
            .setIncarnationId(uuid(number())).setPreviousBrokerEpoch(number()).setLogDirs(disks());
        SUPPORTED.forEach((name, range) -> request.features().add(new BrokerRegistrationRequestData.Feature()
            .setName(name).setMinSupportedVersion(range.min()).setMaxSupportedVersion(range.max())));
        var finalized = call(features, "finalizedFeatures", Long.MAX_VALUE);
        BrokerRegistrationReply reply = ask(cluster, "registerBroker", request, nextOffset, finalized, true);
        return "epoch " + reply.epoch();
    }

    private Object heartbeat(int broker) throws Throwable {
        var request = new BrokerHeartbeatRequestData().setBrokerId(broker).setBrokerEpoch(number())
            .setCurrentMetadataOffset(number()).setWantFence(flag()).setWantShutDown(flag())
            .setOfflineLogDirs(disks()).setCordonedLogDirs(words.hasNext() ? disks() : null);
        call(cluster, "trackBrokerHeartbeat", broker, request.brokerEpoch());
        long registeredAt = cluster.registerBrokerRecordOffset(broker).orElse(-1);
        BrokerHeartbeatReply reply = ask(replication, "processBrokerHeartbeat", request, registeredAt);
        if (reply.inControlledShutdown() && !records.isEmpty()) {
            call(call(cluster, "heartbeatManager"), "maybeUpdateControlledShutdownOffset", broker, nextOffset + records.size() - 1);
        }
        return "caught up %b, fenced %b, to shut down %b".formatted(reply.isCaughtUp(), reply.isFenced(), reply.shouldShutDown());
    }

    /** It fences once more those that are fenced already, one at a time. */
    private Object expire() throws Throwable {
        while (this.<Boolean>ask(replication, "maybeFenceOneStaleBroker")) {
            for (var record : records) {
                if (record.message() instanceof BrokerRegistrationChangeRecord of && cluster.isUnfenced(of.brokerId())) return 0;
            }
        }
        return 0;
    }

    private Object create(String name) throws Throwable {
        var topic = new CreateTopicsRequestData.CreatableTopic().setName(name).setNumPartitions(-1).setReplicationFactor((short) -1);
        topic.assignments().add(new CreateTopicsRequestData.CreatableReplicaAssignment().setBrokerIds(numbers()));
        var request = new CreateTopicsRequestData();
        request.topics().add(topic);
        CreateTopicsResponseData reply = ask(replication, "createTopics", CONTEXT, request, Set.of(), false);
        return reply.topics().find(name).errorCode();
    }

    private Object grow() throws Throwable {
        var topic = new CreatePartitionsRequestData.CreatePartitionsTopic().setName(words.next()).setCount(number())
            .setAssignments(List.of(new CreatePartitionsRequestData.CreatePartitionsAssignment().setBrokerIds(numbers())));
        List<CreatePartitionsResponseData.CreatePartitionsTopicResult> reply = ask(replication, "createPartitions", CONTEXT, List.of(topic));
        return reply.getFirst().errorCode();
    }

    private Object alter() throws Throwable {
        var topic = new AlterPartitionRequestData.TopicData().setTopicId((Uuid) call(replication, "getTopicId", words.next()));
        var partition = new AlterPartitionRequestData.PartitionData().setPartitionIndex(number())
            .setLeaderEpoch(number()).setPartitionEpoch(number()).setLeaderRecoveryState((byte) (flag() ? 1 : 0));
        var request = new AlterPartitionRequestData().setBrokerId(number()).setBrokerEpoch(number());
        while (words.hasNext()) {
            partition.newIsrWithEpochs().add(new AlterPartitionRequestData.BrokerState().setBrokerId(number()).setBrokerEpoch(number()));
        }
        request.topics().add(topic.setPartitions(List.of(partition)));
        AlterPartitionResponseData reply = ask(replication, "alterPartition", CONTEXT, request);
        return reply.topics().getFirst().partitions().getFirst().errorCode();
    }

    private Object elect() throws Throwable {
        var request = new ElectLeadersRequestData();
        request.topicPartitions().add(new ElectLeadersRequestData.TopicPartitions().setTopic(words.next()).setPartitions(List.of(number())));
        ElectLeadersResponseData reply = ask(replication, "electLeaders", request.setElectionType((byte) number()));
        return reply.replicaElectionResults().getFirst().partitionResult().getFirst().errorCode();
    }

    private Object reassign() throws Throwable {
        var topic = new AlterPartitionReassignmentsRequestData.ReassignableTopic().setName(words.next());
        var partition = new AlterPartitionReassignmentsRequestData.ReassignablePartition().setPartitionIndex(number());
        var request = new AlterPartitionReassignmentsRequestData().setAllowReplicationFactorChange(flag()).setTopics(List.of(topic));
        topic.partitions().add(partition.setReplicas(words.hasNext() ? numbers() : null));
        AlterPartitionReassignmentsResponseData reply = ask(replication, "alterPartitionReassignments", request);
        return reply.responses().getFirst().partitions().getFirst().errorCode();
    }

    /** No topic: all brokers. No value: it is deleted. */
    private Object configure() throws Throwable {
        String topic = words.next(), name = words.next(), value = words.hasNext() ? words.next() : null;
        var resource = new ConfigResource(topic.isEmpty() ? ConfigResource.Type.BROKER : ConfigResource.Type.TOPIC, topic);
        var edit = new AbstractMap.SimpleEntry<>(value == null ? OpType.DELETE : OpType.SET, value);
        Map<ConfigResource, ApiError> reply = ask(configs, "incrementalAlterConfigs", Map.of(resource, Map.of(name, edit)), false, true);
        return reply.get(resource).error().code();
    }

    private Object feature(String name, short level) throws Throwable {
        var kind = level == 0 ? UpgradeType.SAFE_DOWNGRADE : UpgradeType.UPGRADE;
        ApiError reply = ask(configs, "updateFeatures", Map.of(name, level), Map.of(name, kind), false, 0);
        return reply.error().code();
    }

    private int number() {
        return Integer.parseInt(words.next());
    }

    private boolean flag() {
        return Boolean.parseBoolean(words.next());
    }

    private List<Integer> numbers() {
        var numbers = new ArrayList<Integer>();
        while (words.hasNext()) numbers.add(number());
        return numbers;
    }

    /** Their count comes first. */
    private List<Uuid> disks() {
        var disks = new ArrayList<Uuid>();
        for (int left = number(); left > 0; left--) disks.add(uuid(number()));
        return disks;
    }

    private static Uuid uuid(int number) {
        return new Uuid(1, number);
    }

    /** Keeps the records, and gives the reply. */
    @SuppressWarnings("unchecked")
    private <T> T ask(Object part, String method, Object... with) throws Throwable {
        var result = call(part, method, with);
        records = (List<ApiMessageAndVersion>) call(result, "records");
        return (T) call(result, "response");
    }

    private static <T> T build(Class<T> part, Map<String, Object> settings) throws Throwable {
        var constructor = Class.forName(part.getName() + "$Builder").getDeclaredConstructor();
        constructor.setAccessible(true);
        var builder = constructor.newInstance();
        for (var setting : settings.entrySet()) call(builder, "set" + setting.getKey(), setting.getValue());
        return part.cast(call(builder, "build"));
    }

    /** The controller's parts are private to its package, which a program that is run from its source cannot be in. */
    private static Object call(Object part, String name, Object... with) throws Throwable {
        for (var method : part.getClass().getDeclaredMethods()) {
            if (!method.getName().equals(name) || method.getParameterCount() != with.length) continue;
            method.setAccessible(true);
            try {
                return method.invoke(part, with);
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            }
        }
        throw new NoSuchMethodException(name);
    }
}
