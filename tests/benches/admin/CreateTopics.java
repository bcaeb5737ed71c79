import module java.base;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** Creates topics of three partitions in one request, and as many in a request each, one after the other. */
public class CreateTopics {
    private static final int TOPICS = 1_000;

    /** Arguments: where a broker is. Says on standard output how many milliseconds each took. */
    static void main(String[] arguments) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
            // Connected, and known to each other.
            admin.createTopics(named("first", 1)).all().get();
            long begun = System.nanoTime();
            admin.createTopics(named("together", TOPICS)).all().get();
            say("one", begun);
            begun = System.nanoTime();
            for (NewTopic topic : named("alone", TOPICS)) {
                admin.createTopics(List.of(topic)).all().get();
            }
            say("each", begun);
        }
    }

    private static List<NewTopic> named(String name, int count) {
        return IntStream.range(0, count)
            .mapToObj(index -> new NewTopic(name + "-" + index, 3, (short) 1).configs(Map.of("flush.messages", "1")))
            .toList();
    }

    private static void say(String what, long begun) {
        System.out.println(what + " " + (System.nanoTime() - begun) / 1_000_000);
    }
}
