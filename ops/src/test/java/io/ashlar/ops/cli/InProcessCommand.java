package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.cli.session.Session;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs an {@code ashlar} command in the test's JVM, against a real cluster. That saves the one to
 * three seconds of CPU time that a new JVM needs to start and warm up.
 */
public final class InProcessCommand {

    private record Result(int code, String output) {}

    private InProcessCommand() {}

    /** Runs a command that must exit with code 0, and returns its output and its errors. */
    public static String run(Duration limit, List<String> words) {
        Result result = execute(Ashlar::connect, limit, words);
        assertEquals(0, result.code, () -> words + " failed: " + result.output);
        return result.output;
    }

    /** Like {@link #run(Duration, List)}, against an in-memory cluster. */
    public static String run(MetadataClient cluster, List<String> words) {
        Result result = execute(InMemoryGroup.of(cluster), Duration.ofMinutes(1), words);
        assertEquals(0, result.code, () -> words + " failed: " + result.output);
        return result.output;
    }

    /** Runs a command that must exit with another code, and returns its output and its errors. */
    public static String runToFailure(Duration limit, List<String> words) {
        Result result = execute(Ashlar::connect, limit, words);
        assertNotEquals(0, result.code, () -> words + " succeeded: " + result.output);
        return result.output;
    }

    private static Result execute(Session.Connector connector, Duration limit, List<String> words) {
        String[] arguments = words.toArray(String[]::new);
        StringWriter output = new StringWriter();
        PrintWriter both = new PrintWriter(output, true);
        int code =
                assertTimeoutPreemptively(
                        limit,
                        () ->
                                Ashlar.execute(
                                        Ashlar.commandLine(
                                                connector, Map.of(), both, both, arguments),
                                        arguments),
                        () -> words + " has not ended: " + output);
        return new Result(code, output.toString());
    }

    /** Throws unless the words are a valid command line. */
    public static void parse(String... words) {
        OptionsPage.ashlar().parseArgs(words);
    }
}
