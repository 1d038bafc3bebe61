package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/**
 * Runs {@code ashlar} commands in the test's JVM, and keeps what the last one printed. The tests of
 * this package extend it. Commands find no cluster until it is connected to one.
 */
public class CommandRunner {

    /** Reserves a port that refuses connections, for the commands' probes of the metadata peers. */
    private static final Socket PEER = reservePort();

    private static final Pattern ADVICE = Pattern.compile("'ashlar ([^']+)'");

    public final Map<String, String> environment = new HashMap<>();
    public Session.Connector connector =
            (_, _) -> {
                throw new IllegalStateException("this test has no cluster");
            };
    public String out = "";
    public String err = "";

    /** Both streams, in the order of printing. */
    private final StringWriter printed = new StringWriter();

    public static CommandRunner on(MetadataClient cluster) {
        CommandRunner runner = new CommandRunner();
        runner.connectTo(cluster);
        return runner;
    }

    public final void connectTo(MetadataClient cluster) {
        connector = InMemoryGroup.of(cluster);
        environment.put(Session.GROUP_VARIABLE, "127.0.0.1:" + PEER.getLocalPort());
    }

    static Socket reservePort() {
        try {
            Socket socket = new Socket();
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Runs a command against a real cluster, and returns its output and errors. That saves the one
     * to three seconds of CPU time that a new JVM needs to start and warm up.
     */
    public static String succeedsWithin(Duration limit, List<String> words) {
        return onRealCluster(true, limit, words);
    }

    /** Like {@link #succeedsWithin}, for a command that must not exit with code 0. */
    public static String failsWithin(Duration limit, List<String> words) {
        return onRealCluster(false, limit, words);
    }

    private static String onRealCluster(boolean succeeds, Duration limit, List<String> words) {
        CommandRunner runner = new CommandRunner();
        runner.connector = Ashlar::connect;
        int code = runner.runWithin(limit, words.toArray(String[]::new));
        assertEquals(succeeds, code == 0, words + " exited with " + code + ": " + runner.printed);
        return runner.printed();
    }

    final int runWithin(Duration limit, String... words) {
        return assertTimeoutPreemptively(
                limit, () -> run(words), () -> List.of(words) + " has not ended: " + printed);
    }

    /** Returns the exit code. */
    public final int run(String... words) {
        Writer output = new Capture();
        Writer errors = new Capture();
        printed.getBuffer().setLength(0);
        int code = Ashlar.execute(commandLine(output, errors, words), words);
        out = output.toString();
        err = errors.toString();
        return code;
    }

    public int run(String line) {
        return run(line.split(" "));
    }

    public final String printed() {
        return printed.toString();
    }

    /** Builds the commands that these words need; all of them if there are no words. */
    final CommandLine commandLine(Writer output, Writer errors, String... words) {
        return Ashlar.commandLine(
                connector,
                environment,
                new PrintWriter(output, true),
                new PrintWriter(errors, true),
                words);
    }

    /** Builds commands that are only inspected or parsed. */
    public static CommandLine commands(String... words) {
        return new CommandRunner().commandLine(Writer.nullWriter(), Writer.nullWriter(), words);
    }

    /** Runs a command line that must end with this code, and returns its output and errors. */
    public final String ashlar(int code, String line) {
        assertEquals(code, run(line), () -> line + ": " + printed);
        return printed();
    }

    public final String ashlar(String line) {
        return ashlar(0, line);
    }

    /** Returns the standard output, which must contain the parts. */
    public final String succeeds(String line, String... parts) {
        ashlar(line);
        assertContains(out, parts);
        return out;
    }

    /** Requires the exit code 1, and the reason on the standard error. */
    public final void fails(String reason, String line) {
        fails(1, reason, line);
    }

    public final void fails(int code, String reason, String line) {
        ashlar(code, line);
        assertContains(err, reason);
    }

    /** Parses the output of a line that asks for JSON. */
    public JsonNode json(String line) throws IOException {
        return Json.MAPPER.readTree(succeeds(line));
    }

    /** Returns the command lines that a message advises, without the word "ashlar". */
    public static List<String> advisedCommands(String message) {
        return ADVICE.matcher(message).results().map(found -> found.group(1)).toList();
    }

    public static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), () -> "no '" + part + "' in:\n" + text);
        }
    }

    private final class Capture extends Writer {
        private final StringWriter text = new StringWriter();

        @Override
        public void write(char[] characters, int offset, int length) {
            text.write(characters, offset, length);
            printed.write(characters, offset, length);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}

        @Override
        public String toString() {
            return text.toString();
        }
    }
}
