import module java.base;
import org.apache.kafka.raft.FileQuorumStateStore;

/** Reads a quorum-state document from standard input as a starting Kafka does, and says what it knows then. */
public class Read {
    static void main() throws Exception {
        File file = File.createTempFile("quorum", "state");
        Files.write(file.toPath(), System.in.readAllBytes());
        var state = new FileQuorumStateStore(file).readElectionState().orElseThrow();
        System.out.println(state.epoch() + " " + state.optionalLeaderId().orElse(-1) + " "
            + state.optionalVotedKey().map(voted -> voted.id() + " " + voted.directoryId().orElseThrow()).orElse("nobody"));
        file.delete();
    }
}
