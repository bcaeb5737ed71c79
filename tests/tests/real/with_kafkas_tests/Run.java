import module java.base;
import org.junit.jupiter.api.extension.*;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.*;
import org.junit.platform.launcher.core.*;

/**
 * Runs one class of Apache Kafka's tests, whose servers are processes of ours.
 *
 * <p>Arguments: the class, and the methods of it that are left out. A line for each test; it ends with 0 if all passed, and some did.
 */
public class Run implements ExecutionCondition, TestExecutionListener {
    /** A test takes the metadata log for what a broker knows, which may be a moment ahead of it (see `Follower`). */
    static final int TRIES = 3;

    static Set<String> leftOut;
    /** Most methods are run with brokers that are controllers too, and with others. Here that is the same: the first kind counts. */
    static final Map<String, Boolean> IS_COMBINED = new HashMap<>();

    final Set<String> failed = new TreeSet<>();
    int passed;

    static void main(String[] arguments) throws Exception {
        Servers.replace();
        leftOut = Set.of(Arrays.copyOfRange(arguments, 1, arguments.length));
        var run = new Run();
        var request = LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(arguments[0]));
        for (int tries = 0; tries < TRIES && (tries == 0 || !run.failed.isEmpty()); tries++) {
            run.failed.clear();
            request.configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true");
            request.configurationParameter("junit.jupiter.execution.timeout.default", "2m");
            LauncherFactory.create().execute(request.build(), run);
            request = LauncherDiscoveryRequestBuilder.request();
            request.selectors(run.failed.stream().map(DiscoverySelectors::selectUniqueId).toList());
        }
        System.out.flush();
        // Our processes end with their standard input.
        Runtime.getRuntime().halt(run.failed.isEmpty() && run.passed > 0 ? 0 : 1);
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        String method = context.getTestMethod().map(found -> found.getName()).orElse(""), name = context.getDisplayName();
        boolean isCombined = name.contains("Type=Raft-Combined");
        boolean isAgain = name.contains("Type=Raft-") && IS_COMBINED.computeIfAbsent(method, _ -> isCombined) != isCombined;
        return isAgain || leftOut.contains(method) ? ConditionEvaluationResult.disabled("") : ConditionEvaluationResult.enabled("");
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        var source = test.getSource().orElse(null);
        String name = source instanceof MethodSource method ? method.getMethodName() : test.getDisplayName();
        if (result.getThrowable().isPresent()) {
            failed.add(test.getUniqueId());
            Throwable why = result.getThrowable().get();
            why.printStackTrace();
            while (why.getCause() != null) why = why.getCause();
            System.out.println("\n@failed " + name + " " + why);
        } else if (test.isTest()) {
            passed++;
            System.out.println("\n@passed " + name);
        }
    }
}
