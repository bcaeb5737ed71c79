import module java.base;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupSubscription;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;

/**
 * Who reads what, by the word of Kafka's own assignors.
 *
 * <p>Reads {@code group CLASS TOPIC=PARTITIONS…}, a line {@code member ID INSTANCE SUBSCRIPTION} for each member (no instance
 * is {@code -}, the subscription is in hexadecimal digits), and {@code assign}. Says each member's subscription as Kafka
 * writes it, and what it is given.
 */
public class Assign {
    private static final HexFormat HEX = HexFormat.of();

    static void main() throws Exception {
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        StringBuilder said = new StringBuilder();
        ConsumerPartitionAssignor assignor = null;
        Node node = new Node(1, "host", 9092);
        List<PartitionInfo> partitions = new ArrayList<>();
        Map<String, Subscription> members = new HashMap<>();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] words = line.split(" ");
            switch (words[0]) {
                case "group" -> {
                    assignor = (ConsumerPartitionAssignor) Class.forName(words[1]).getDeclaredConstructor().newInstance();
                    partitions = new ArrayList<>();
                    members = new HashMap<>();
                    for (int index = 2; index < words.length; index++) {
                        String[] topic = words[index].split("=");
                        for (int partition = 0; partition < Integer.parseInt(topic[1]); partition++) {
                            partitions.add(new PartitionInfo(topic[0], partition, node, new Node[] {node}, new Node[] {node}));
                        }
                    }
                }
                case "member" -> {
                    Subscription subscription = ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(HEX.parseHex(words[3])));
                    subscription.setGroupInstanceId(words[2].equals("-") ? Optional.empty() : Optional.of(words[2]));
                    members.put(words[1], subscription);
                }
                default -> {
                    Cluster cluster = new Cluster("cluster", List.of(node), partitions, Set.of(), Set.of());
                    Map<String, String> written = new TreeMap<>();
                    members.forEach((id, member) -> written.put(id, hex(ConsumerProtocol.serializeSubscription(member))));
                    Map<String, Assignment> given = assignor.assign(cluster, new GroupSubscription(members)).groupAssignment();
                    written.forEach((id, subscription) -> {
                        said.append(id).append(' ').append(subscription);
                        said.append(' ').append(hex(ConsumerProtocol.serializeAssignment(given.get(id)))).append('\n');
                    });
                }
            }
        }
        System.out.print(said);
    }

    private static String hex(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return HEX.formatHex(bytes);
    }
}
