import module java.base;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.utils.Utils;

/** A broker or a controller of a test's cluster: a process of `ottla-host broker`. */
class Node {
    private static final Map<String, Integer> PORTS = new ConcurrentHashMap<>();
    /** By cluster: brokers are not always told the ids of the voters. */
    private static final Map<String, List<Integer>> VOTERS = new ConcurrentHashMap<>();
    /** Configs that the host has refused, as `name=value`. */
    private static final Set<String> REFUSED = ConcurrentHashMap.newKeySet();
    /** Who it is and where it listens is said by its arguments. */
    private static final String WIRING = "(node|broker)\\.id|process\\.roles|.*listener.*|.*log\\.dirs?|controller\\.quorum\\.voters";

    final String cluster;
    final KafkaConfig config;
    final int id;
    final Path dir;
    final Follower follower;
    private final boolean isController;
    private volatile Process process;

    Node(String cluster, KafkaConfig config, boolean isController) {
        this.cluster = cluster;
        this.config = config;
        this.isController = isController;
        id = isController ? ofController(config.nodeId()) : config.nodeId();
        dir = Path.of(isController ? config.metadataLogDir() + "-controller" : config.logDirs().getFirst());
        follower = new Follower(id, dir);
    }

    /** Who is both broker and controller is two nodes here, since a test stops the one and not the other. */
    private static int ofController(int id) {
        return id < 1_000 ? id + 3_000 : id;
    }

    /** Where a test reaches it. */
    int port() {
        return port(isController ? "peers" : "clients", id);
    }

    boolean isUp() {
        return process != null;
    }

    /** Without the configs that the host refuses: a test that needs one of them fails. */
    synchronized void start() throws Exception {
        if (!follower.hasLog()) {
            // The test has formatted it for Kafka.
            Utils.delete(dir.toFile());
            Files.createDirectories(dir);
        }
        while (process == null) {
            var configs = configs();
            var started = new ProcessBuilder(arguments(configs)).redirectError(ProcessBuilder.Redirect.INHERIT).start();
            var said = started.inputReader().lines().filter(line -> !line.startsWith("recovering")).findFirst().orElse("");
            if (said.equals("ready")) {
                process = started;
            } else {
                started.destroyForcibly().waitFor();
                var named = configs.stream().filter(config -> said.contains(config.split("=")[0]));
                REFUSED.add(named.max(Comparator.comparing(config -> config.indexOf('='))).orElseThrow(() -> new IOException(said)));
                System.out.println(said);
            }
        }
    }

    synchronized void stop(boolean isClean) throws Exception {
        if (process == null) return;
        // Who stops with all others hands nothing over.
        var signal = !isClean ? "KILL" : isController || !config.controlledShutdownEnable() ? "INT" : "TERM";
        new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid()).start().waitFor();
        process.waitFor();
        process = null;
    }

    private List<String> configs() {
        var configs = new ArrayList<>(List.of("advertised.listeners=PLAINTEXT://localhost:0"));
        config.originals().forEach((name, value) -> {
            if (!name.matches(WIRING) && !REFUSED.contains(name + "=" + value)) configs.add(name + "=" + value);
        });
        return configs;
    }

    private List<String> arguments(List<String> configs) {
        var line = new ArrayList<>(List.of(System.getProperty("host"), "broker", "--cluster-id", cluster, "--id", "" + id));
        line.addAll(List.of("--port", "" + port("clients", id), "--data", dir.toString()));
        var told = config.quorumConfig().voters().stream().map(voter -> ofController(Integer.parseInt(voter.split("@")[0]))).toList();
        var peers = new TreeSet<>(VOTERS.computeIfAbsent(cluster, _ -> told));
        peers.forEach(voter -> line.addAll(List.of("--voter", "" + voter)));
        peers.add(id);
        peers.forEach(peer -> line.addAll(List.of("--peer", peer + "@127.0.0.1:" + port("peers", peer))));
        configs.forEach(config -> line.addAll(List.of("--config", config)));
        if (!isController) line.addAll(List.of("--broker", "" + id));
        return line;
    }

    private int port(String listener, int node) {
        return PORTS.computeIfAbsent(cluster + " " + listener + " " + node, _ -> freePort());
    }

    /** Below those that the system gives out by itself, since a node that is down must find its own again. */
    private static int freePort() {
        while (true) {
            try (var socket = new ServerSocket(ThreadLocalRandom.current().nextInt(10_000, 30_000))) {
                if (!PORTS.containsValue(socket.getLocalPort())) return socket.getLocalPort();
            } catch (IOException taken) {
                // The next one.
            }
        }
    }
}
