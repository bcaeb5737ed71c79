import static java.util.Map.entry;

import module java.base;
import kafka.cluster.Partition;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.IntegrationTestUtils;
import org.apache.kafka.storage.internals.log.*;
import scala.Option;

/** What tests ask of a broker's replicas while they wait for it: answered by its metadata log, or by itself. */
record Replicas(Node node) {
    ReplicaManager all() {
        return Fake.of(ReplicaManager.class, Map.ofEntries(
            entry("onlinePartition", (self, of) -> Option.apply(partition((TopicPartition) of[0]))),
            entry("getPartitionOrException", (self, of) -> partition((TopicPartition) of[0])),
            entry("getLog", (self, of) -> Option.apply(log((TopicPartition) of[0]))),
            entry("localLog", (self, of) -> Option.apply(log((TopicPartition) of[0]))),
            entry("localLogOrException", (self, of) -> log((TopicPartition) of[0])),
            entry("logManager", (self, of) -> logs()),
            entry("metadataCache", (self, of) -> node.follower.cache())));
    }

    LogManager logs() {
        return Fake.of(LogManager.class, Map.of(
            "getLog", (self, of) -> Optional.ofNullable(log((TopicPartition) of[0])),
            "liveLogDirs", (self, of) -> List.of()));
    }

    /** Null where it has no replica of it, as with those below. */
    private PartitionRegistration placed(TopicPartition id) throws Exception {
        var topic = node.follower.cache().currentImage().topics().getTopic(id.topic());
        var placed = topic == null ? null : topic.partitions().get(id.partition());
        return node.isUp() && placed != null && Arrays.stream(placed.replicas).anyMatch(on -> on == node.id) ? placed : null;
    }

    private Partition partition(TopicPartition id) throws Exception {
        return placed(id) == null ? null : Fake.of(Partition.class, Map.of(
            "isLeader", (self, of) -> placed(id).leader == node.id,
            "leaderReplicaIdOpt", (self, of) -> Option.apply(placed(id).leader),
            "getLeaderEpoch", (self, of) -> placed(id).leaderEpoch,
            "leaderLogIfLocal", (self, of) -> Option.apply(placed(id).leader == node.id ? log(id) : null),
            "localLogOrException", (self, of) -> log(id),
            "log", (self, of) -> Option.apply(log(id))));
    }

    private UnifiedLog log(TopicPartition id) throws Exception {
        var cache = node.follower.cache();
        return placed(id) == null ? null : Fake.of(UnifiedLog.class, Map.of(
            "logEndOffset", (self, of) -> offset(id, ListOffsetsRequest.LATEST_TIMESTAMP),
            "logStartOffset", (self, of) -> offset(id, ListOffsetsRequest.EARLIEST_TIMESTAMP),
            "dir", (self, of) -> node.dir.resolve(id.toString()).toAbsolutePath().toFile(),
            "config", (self, of) -> LogConfig.fromProps(node.config.extractLogConfigMap(), cache.topicConfig(id.topic()))));
    }

    /** As who debugs, whom followers answer too. */
    private long offset(TopicPartition id, long which) throws IOException {
        var partition = new ListOffsetsRequestData.ListOffsetsPartition().setPartitionIndex(id.partition()).setTimestamp(which);
        var topic = new ListOffsetsRequestData.ListOffsetsTopic().setName(id.topic()).setPartitions(List.of(partition));
        var request = ListOffsetsRequest.Builder.forReplica(ApiKeys.LIST_OFFSETS.latestVersion(), ListOffsetsRequest.DEBUGGING_REPLICA_ID);
        ListOffsetsResponse told = IntegrationTestUtils.connectAndReceive(request.setTargetTimes(List.of(topic)).build(), node.port());
        return told.topics().getFirst().partitions().getFirst().offset();
    }
}
