import static java.util.Map.entry;
import static java.util.concurrent.CompletableFuture.completedFuture;

import module java.base;
import kafka.coordinator.transaction.TransactionCoordinator;
import kafka.network.SocketServer;
import kafka.raft.KafkaRaftManager;
import kafka.server.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.test.TestKitNode;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.test.TestUtils;

/**
 * Kafka's tests start a `BrokerServer` and a `ControllerServer` in their own JVM. Here these start a `Node` instead, and of their
 * insides have what tests wait for. No answer to a request comes from here.
 */
class Servers {
    /** Those that we have and a test may want lower, with our levels. */
    private static final Map<String, Integer> FEATURES =
        Map.of("transaction.version", 2, "group.version", 1, "eligible.leader.replicas.version", 1);

    private static final Map<Object, Node> NODES = new ConcurrentHashMap<>();
    /** By cluster, until its first broker runs. */
    private static final Map<String, BootstrapMetadata> FOUNDED = new ConcurrentHashMap<>();

    /** Before anybody loads these classes. */
    static void replace() throws Exception {
        Fake.replace("org.apache.kafka.common.test.SslManager", TestKitNode.class, Map.of("createSslConfig", (self, of) -> Map.of()));
        // Or tests would ask in versions that are not released.
        Fake.replace("kafka.server.KafkaConfig", Server.class, Map.of("unstableApiVersionsEnabled", (self, of) -> false));
        Fake.replace("kafka.server.BrokerServer", Server.class, ofBrokers());
        Fake.replace("kafka.server.ControllerServer", Server.class, ofControllers());
    }

    private static Node node(Object server) {
        return NODES.computeIfAbsent(server, _ -> server instanceof ControllerServer controller
            ? new Node(controller.clusterId(), controller.config(), true)
            : new Node(((KafkaBroker) server).clusterId(), ((KafkaBroker) server).config(), false));
    }

    private static Map<String, Fake.Method> ofBoth() {
        return new HashMap<>(Map.of(
            "awaitShutdown", (self, of) -> null,
            "metadataCache", (self, of) -> node(self).follower.cache(),
            "shutdown", (self, of) -> {
                node(self).stop(of == null || !Duration.ZERO.equals(of[0]));
                return null;
            },
            "socketServer", (self, of) -> Fake.of(SocketServer.class, Map.of("boundPort", (sockets, name) -> node(self).port()))));
    }

    private static Map<String, Fake.Method> ofBrokers() {
        var compacted = Map.of("cleanup.policy", "compact");
        var methods = ofBoth();
        methods.putAll(Map.ofEntries(
            entry("startup", (self, of) -> startBroker(self)),
            entry("isShutdown", (self, of) -> !node(self).isUp()),
            entry("brokerState", (self, of) -> node(self).isUp() ? BrokerState.RUNNING : BrokerState.NOT_RUNNING),
            entry("boundPort", (self, of) -> node(self).port()),
            entry("replicaManager", (self, of) -> new Replicas(node(self)).all()),
            entry("logManager", (self, of) -> new Replicas(node(self)).logs()),
            entry("dataPlaneRequestProcessor", (self, of) -> Fake.of(KafkaApis.class, Map.of(
                "brokerId", (apis, none) -> node(self).id,
                "isConsumerGroupProtocolEnabled", (apis, none) -> true,
                "metadataCache", (apis, none) -> node(self).follower.cache()))),
            entry("groupCoordinator", (self, of) ->
                Fake.of(GroupCoordinator.class, Map.of("groupMetadataTopicConfigs", (groups, none) -> compacted))),
            entry("transactionCoordinator", (self, of) ->
                Fake.of(TransactionCoordinator.class, Map.of("transactionStateTopicConfigs", (transactions, none) -> compacted)))));
        return methods;
    }

    private static Map<String, Fake.Method> ofControllers() {
        var methods = ofBoth();
        methods.put("startup", (self, of) -> startController(self));
        methods.put("controller", (self, of) -> Fake.of(Controller.class, Map.of(
            // A broker of ours says that it is ready once it is not fenced.
            "waitForReadyBrokers", (controller, count) -> completedFuture(null),
            "findAllTopicIds", (controller, context) ->
                completedFuture(new HashMap<>(node(self).follower.cache().currentImage().topics().topicNameToIdView())))));
        methods.put("raftManager", (self, of) -> Fake.of(KafkaRaftManager.class, Map.of("raftLog", (raft, none) ->
            Fake.of(RaftLog.class, Map.of("endOffset", (log, nothing) -> new LogOffsetMetadata(node(self).follower.lastOffset() + 1))))));
        return methods;
    }

    private static Void startController(Object self) throws Exception {
        var server = (ControllerServer) self;
        FOUNDED.put(server.clusterId(), server.bootstrapMetadata());
        node(self).start();
        server.socketServerFirstBoundPortFuture().complete(node(self).port());
        return null;
    }

    private static Void startBroker(Object self) throws Exception {
        var node = node(self);
        node.start();
        var loader = Fake.of(MetadataLoader.class, Map.of("lastAppliedOffset", (_, _) -> node.follower.lastOffset()));
        ((BrokerServer) self).sharedServer().loader_$eq(loader);
        var founded = FOUNDED.remove(node.cluster);
        if (founded != null) lowerFeatures(node, founded);
        return null;
    }

    /** Our clusters are founded with all their features. */
    private static void lowerFeatures(Node broker, BootstrapMetadata wanted) throws Exception {
        var updates = new HashMap<String, FeatureUpdate>();
        FEATURES.forEach((name, ours) -> {
            short level = wanted.featureLevel(name);
            if (level < ours) updates.put(name, new FeatureUpdate(level, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE));
        });
        if (updates.isEmpty()) return;
        try (var admin = Admin.create(Map.of("bootstrap.servers", "localhost:" + broker.port()))) {
            admin.updateFeatures(updates, new UpdateFeaturesOptions()).all().get();
            // That was the controller's answer. A test's first request must not find the broker behind it.
            TestUtils.waitForCondition(() -> hasLevels(admin, broker, updates), "the broker to learn of " + updates);
        }
    }

    private static boolean hasLevels(Admin admin, Node broker, Map<String, FeatureUpdate> levels) throws Exception {
        var has = admin.describeFeatures(new DescribeFeaturesOptions().nodeId(broker.id)).featureMetadata().get().finalizedFeatures();
        var none = new FinalizedVersionRange((short) 0, (short) 0);
        return levels.keySet().stream()
            .allMatch(name -> has.getOrDefault(name, none).maxVersionLevel() == levels.get(name).maxVersionLevel());
    }
}
