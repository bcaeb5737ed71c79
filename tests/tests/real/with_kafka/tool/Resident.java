import module java.base;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs the main methods of Apache Kafka's tools, one after the other, until its input ends.
 *
 * Reads a line of a class and its arguments, with a zero between them. Writes the exit code and then standard output and
 * standard error, each behind its length; numbers have four bytes.
 */
public class Resident {
    /** Leaves a tool where it would have ended its JVM. */
    static class Exited extends Error {}

    /** Of the tool that runs, once it has said one. */
    static volatile Integer code;

    /** A tool may catch even an error, complain of it and exit again: in a JVM of its own it would not have come to that. */
    static void exit(int said, String message) {
        if (code == null) code = said;
        var nowhere = new PrintStream(OutputStream.nullOutputStream());
        System.setOut(nowhere);
        System.setErr(nowhere);
        throw new Exited();
    }

    static void main(String[] arguments) throws Exception {
        var asked = new Scanner(System.in, StandardCharsets.UTF_8);
        var answers = new DataOutputStream(System.out);
        System.setIn(InputStream.nullInputStream());
        Exit.setExitProcedure(Resident::exit);
        while (asked.hasNextLine()) {
            var words = asked.nextLine().split("\0", -1);
            var out = new ByteArrayOutputStream();
            var err = new ByteArrayOutputStream();
            System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
            System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
            answers.writeInt(run(words[0], Arrays.copyOfRange(words, 1, words.length)));
            for (var said : new byte[][] {out.toByteArray(), err.toByteArray()}) {
                answers.writeInt(said.length);
                answers.write(said);
            }
            answers.flush();
        }
        // A tool that failed may have left its client's threads behind.
        System.exit(0);
    }

    static int run(String tool, String[] arguments) throws ReflectiveOperationException {
        code = null;
        try {
            Class.forName(tool).getMethod("main", String[].class).invoke(null, (Object) arguments);
        } catch (InvocationTargetException thrown) {
            thrown.getCause().printStackTrace();
            if (code == null) code = 1;
        }
        return code == null ? 0 : code;
    }
}
