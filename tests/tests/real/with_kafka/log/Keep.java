import module java.base;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.*;
import org.apache.kafka.storage.internals.utils.Throttler;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;

/**
 * What Kafka's log keeps of the batches that it is given as a follower, in the directory that is its argument.
 *
 * <p>Reads the lines of {@code hear}. To {@code records}, {@code files} and {@code find} it says a line.
 */
public class Keep implements Time {
    static { System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off"); }

    private static final long LARGEST = -3;
    private static final HexFormat HEX = HexFormat.of();

    /** Never started: nothing happens in the background. */
    private final KafkaScheduler scheduler = new KafkaScheduler(1);
    private final BrokerTopicStats statistics = new BrokerTopicStats(false);
    private final LogDirFailureChannel failures = new LogDirFailureChannel(1);
    private final Cleaner cleaner;
    private final File dir;
    private UnifiedLog log;
    private LogCleanerManager cleanings;
    private long now;

    private Keep(File dir) throws Exception {
        this.dir = dir;
        var throttler = new Throttler(Double.MAX_VALUE, Long.MAX_VALUE, "cleaned", "bytes", this);
        cleaner = new Cleaner(0, new SkimpyOffsetMap(1 << 16), 1 << 16, 1 << 20, 0.9, throttler, this, partition -> {});
    }

    static void main(String[] arguments) throws Exception {
        var keep = new Keep(new File(arguments[0], "logs"));
        var lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = lines.readLine()) != null; ) keep.hear(line.split(" "));
    }

    private void hear(String[] words) throws Exception {
        switch (words[0]) {
            case "at" -> now = Long.parseLong(words[1]);
            case "begin" -> begin(words);
            case "append" -> {
                log.appendAsFollower(MemoryRecords.readableRecords(ByteBuffer.wrap(HEX.parseHex(words[1]))), Integer.MAX_VALUE);
                log.updateHighWatermark(log.logEndOffset());
            }
            case "delete" -> log.maybeIncrementLogStartOffset(Long.parseLong(words[1]), LogStartOffsetIncrementReason.ClientRecordDeletion);
            case "tidy" -> tidy();
            case "restart" -> {
                log.prepareActiveSegmentForClose();
                log.close();
                open(log.config(), log.logStartOffset(), log.logEndOffset());
            }
            case "records" -> System.out.println(log.logStartOffset() + " " + log.logEndOffset() + " " + records());
            case "files" -> System.out.println(files(List.of(words).subList(1, words.length)));
            case "find" -> System.out.println(find(Long.parseLong(words[1])));
            default -> throw new IllegalArgumentException(words[0]);
        }
    }

    private void begin(String[] words) throws Exception {
        var configs = new HashMap<String, String>();
        for (int at = 1; at < words.length; at += 2) configs.put(words[at], words[at + 1]);
        // By that name it may be less than a megabyte.
        configs.put("internal.segment.bytes", configs.remove("segment.bytes"));
        if (log != null) log.close();
        Utils.delete(dir);
        open(new LogConfig(configs), 0, 0);
    }

    private void open(LogConfig config, long start, long end) throws Exception {
        var producers = new ProducerStateManagerConfig(Integer.MAX_VALUE, false);
        log = UnifiedLog.create(new File(dir, "kept-0"), config, start, end, scheduler, statistics, this, 900_000, producers, 600_000,
            failures, true, Optional.empty());
        log.updateHighWatermark(end);
        cleanings = new LogCleanerManager(List.of(dir), new ConcurrentHashMap<>(Map.of(log.topicPartition(), log)), failures);
    }

    private void tidy() throws Exception {
        log.deleteOldSegments();
        var dirty = cleanings.grabFilthiestCompactedLog(this, new PreCleanStats());
        if (dirty.isPresent()) cleanings.doneCleaning(log.topicPartition(), dir, cleaner.clean(dirty.get()).getKey());
    }

    private String find(long time) throws Exception {
        var found = log.fetchOffsetByTimestamp(time, Optional.empty()).timestampAndOffsetOpt();
        // Differs (ListOffsets): Kafka looks into one segment, whose records of that time may be gone. The largest time too may be of an emptied batch.
        if (time == LARGEST) for (var segment : log.logSegments()) time = Math.max(time, segment.maxTimestampSoFar());
        for (var segment : log.logSegments()) {
            if (found.isEmpty() && time >= 0) found = segment.findOffsetByTimestamp(time, log.logStartOffset(), Integer.MAX_VALUE);
        }
        return found.map(it -> it.offset + " " + it.timestamp).orElse("-1 -1");
    }

    /** Of each record its offset; with a star if it is a marker, and a cross if it is aborted. */
    private String records() {
        var told = new StringJoiner(" ");
        var aborted = log.collectAbortedTransactions(log.logStartOffset(), log.logEndOffset());
        for (var segment : log.logSegments()) {
            for (var batch : segment.log().batches()) {
                var isAborted = aborted.stream().anyMatch(one ->
                    one.producerId() == batch.producerId() && one.firstOffset() <= batch.baseOffset() && batch.baseOffset() < one.lastOffset());
                var mark = batch.isControlBatch() ? "*" : isAborted && batch.lastOffset() < log.lastStableOffset() ? "x" : "";
                // Differs (compact.rs): we keep such a marker whole.
                if (batch.isControlBatch() && batch.countOrNull() == 0) told.add(batch.baseOffset() + mark);
                for (var record : batch) if (record.offset() >= log.logStartOffset()) told.add(record.offset() + mark);
            }
        }
        return told.toString();
    }

    /** Of each segment that holds anything: where it begins, its size, and these of its indexes. */
    private String files(List<String> kinds) throws Exception {
        var told = new StringJoiner(" ");
        for (var segment : log.logSegments()) {
            var indexes = new StringJoiner(":");
            for (var kind : kinds) indexes.add(switch (kind) {
                case ".index" -> digits(segment.offsetIndexFile(), segment.offsetIndex().sizeInBytes());
                case ".timeindex" -> digits(segment.timeIndexFile(), segment.timeIndex().sizeInBytes());
                default -> digits(segment.txnIndex().file(), (int) segment.txnIndex().file().length());
            });
            if (segment.size() > 0) told.add(segment.baseOffset() + ":" + segment.size() + ":" + indexes);
        }
        return told.toString();
    }

    private static String digits(File file, int length) throws Exception {
        return length == 0 ? "" : HEX.formatHex(Files.readAllBytes(file.toPath()), 0, length);
    }

    public long milliseconds() { return now; }
    public long nanoseconds() { return now * 1_000_000; }
    public void sleep(long milliseconds) {}
}
