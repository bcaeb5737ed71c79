import module java.base;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.*;
import org.apache.kafka.coordinator.group.assignor.UniformAssignor;
import org.apache.kafka.coordinator.group.modern.*;

/**
 * What Kafka's uniform assignor makes of groups.
 *
 * <p>Reads a line for each: how many partitions each topic has, and behind a semicolon for each member the topics that it reads
 * ({@code 2}) and the partitions that it had ({@code 2-0}). Says how many partitions are taken from a member, and how many each gets.
 */
public record Spread(String[] partitions) implements SubscribedTopicDescriber {
    static { System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off"); }

    static void main() {
        new BufferedReader(new InputStreamReader(System.in)).lines().map(line -> assign(line.split(";"))).forEach(System.out::println);
    }

    private static String assign(String[] parts) {
        var members = new TreeMap<String, MemberSubscriptionAndAssignmentImpl>();
        for (int at = 1; at < parts.length; at++) members.put("member-" + at, member(parts[at].split(" ")));
        var owners = new HashMap<Uuid, Map<Integer, String>>();
        members.forEach((id, member) -> member.partitions().forEach((topic, had) ->
            had.forEach(partition -> owners.computeIfAbsent(topic, _ -> new HashMap<>()).put(partition, id))));
        var isAlike = members.values().stream().map(MemberSubscription::subscribedTopicIds).distinct().count() == 1;
        var group = new GroupSpecImpl(members, isAlike ? SubscriptionType.HOMOGENEOUS : SubscriptionType.HETEROGENEOUS, owners);
        var assigned = new UniformAssignor().assign(group, new Spread(parts[0].split(" "))).members();
        var counts = "";
        var taken = 0;
        for (var id : members.keySet()) {
            var given = assigned.get(id).partitions();
            counts += " " + given.values().stream().mapToInt(Set::size).sum();
            for (var had : members.get(id).partitions().entrySet()) {
                for (var partition : had.getValue()) if (!given.getOrDefault(had.getKey(), Set.of()).contains(partition)) taken++;
            }
        }
        return taken + counts;
    }

    private static MemberSubscriptionAndAssignmentImpl member(String[] words) {
        var topics = new HashSet<Uuid>();
        var had = new HashMap<Uuid, Set<Integer>>();
        for (var word : words) {
            var numbers = word.split("-");
            var topic = new Uuid(1, Long.parseLong(numbers[0]));
            if (numbers.length == 1) topics.add(topic);
            else had.computeIfAbsent(topic, _ -> new HashSet<>()).add(Integer.valueOf(numbers[1]));
        }
        return new MemberSubscriptionAndAssignmentImpl(Optional.empty(), Optional.empty(), topics, new Assignment(had));
    }

    public int numPartitions(Uuid topic) { return Integer.parseInt(partitions[(int) topic.getLeastSignificantBits()]); }
    public Set<String> racksForPartition(Uuid topic, int partition) { return Set.of(); }
}
