import module java.base;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.image.*;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.KRaftVersion;

/** What a node of ours knows of its cluster, as Kafka's classes read it out of the node's own metadata log. */
class Follower {
    static final String LOG = "__cluster_metadata-0";
    /** A node writes a record before it hears that it is committed. Nobody can ask whether it has: it gets so long. */
    private static final long APPLYING_MS = 40;

    private final Path segment;
    private final KRaftMetadataCache cache;
    private MetadataImage image = MetadataImage.EMPTY;
    private int position;

    Follower(int id, Path dir) {
        segment = dir.resolve(LOG).resolve("00000000000000000000.log");
        cache = new KRaftMetadataCache(id, () -> KRaftVersion.KRAFT_VERSION_0);
    }

    boolean hasLog() {
        return Files.exists(segment);
    }

    long lastOffset() throws Exception {
        return cache().currentImage().offset();
    }

    synchronized KRaftMetadataCache cache() throws IOException, InterruptedException {
        if (!hasLog() || Files.size(segment) <= position) return cache;
        var delta = new MetadataDelta.Builder().setImage(image).build();
        long last = image.offset();
        var bytes = ByteBuffer.wrap(Files.readAllBytes(segment)).position(position).slice();
        for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
            position += batch.sizeInBytes();
            last = batch.lastOffset();
            if (batch.isControlBatch()) continue;
            for (var record : batch) {
                delta.replay(MetadataRecordSerde.INSTANCE.read(new ByteBufferAccessor(record.value()), record.valueSize()).message());
            }
        }
        image = delta.apply(new MetadataProvenance(last, 0, 0, true));
        Thread.sleep(APPLYING_MS);
        cache.setImage(image);
        return cache;
    }
}
