package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of start/tutorial.md and compares their output with the page.
 *
 * <p>Every complete run writes the page to {@code target/tutorial.md}, with the actual output. Copy
 * that file over the page after changing a message.
 */
@Tag("long")
@Tag("exclusive")
class TutorialIT {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final String DIRECTORY_IN_PAGE = "/tmp/tutorial";
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** How long a query is repeated until it prints what the page shows. */
    private static final Duration POLL_TIMEOUT =
            Duration.ofSeconds(Long.getLong("ashlar.tutorial.poll", 60));

    /** A command after its prompt, and its output up to the next prompt or the end of the block. */
    private static final Pattern STEP = Pattern.compile("(?ms)^\\$ ([^\n]*)\n(.*?)(?=^\\$ |^```)");

    /** Read-only commands whose output lags behind the previous step. */
    private static final Pattern QUERY =
            Pattern.compile(
                    "ashlar (status|explain|events|volume list).*|[ab] replication list.*|grep .*");

    /** Everything that differs between two correct runs. */
    private static final Pattern VARIABLE =
            Pattern.compile(
                    String.join(
                            "|",
                            "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}", // ids
                            "\\(by [^)]+\\)", // the user
                            "(?<=127\\.0\\.0\\.1:)\\d+", // ports
                            "\\d{4}-\\d\\d-\\d\\d[ T][\\d:.]+(Z| UTC[-+\\d:]*)?|\\d{8}-\\d{6}", // times
                            "(?<=for )\\d+ s\\b|\\b\\d+s\\b", // ages
                            "\\d+ s(?= +5s)|(?<=point-|diverged-)\\d+", // lags and points
                            "(?<=1 ops; ).*", // qemu-io's duration and rate
                            "(?<=leader metadata-)\\d|(?<=metadata-\\d )(leader|follower)",
                            "(?<=applied index )\\d+",
                            "\\d+(?= +(healthy|degraded \\d/\\d))")); // epochs

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    /** The page's {@code export} commands so far: each command runs in a new shell. */
    private final StringBuilder exports = new StringBuilder();

    private final List<Program> background = new ArrayList<>();

    @Test
    void commandsPrintWhatThePageShows() throws IOException {
        follow("start/tutorial.md");
    }

    @Test
    @Tag("full")
    void twoSitesFailOverAsThePageShows() throws IOException {
        // A stopped cluster keeps its range of ports reserved.
        for (String site : List.of("A", "B")) {
            String dir = " --dir " + DIRECTORY_IN_PAGE + "/ports-" + site;
            String address =
                    run(
                            "ops/local-cluster start --servers 1 --peers 1 --device-bytes 1073741824%s; ops/local-cluster env%s | jq -r .metadata; ops/local-cluster stop%s"
                                    .formatted(dir, dir, dir));
            exports.append(
                    "export %s=%d%n".formatted(site, HostPort.parse(address.strip()).port() - 1));
        }
        follow("protect/replication.md");
    }

    private void follow(String name) throws IOException {
        Program.require("qemu-io", "qemu-utils");
        Program.require("jq", "jq");
        String page = Files.readString(Path.of("docs", name));
        List<MatchResult> steps = STEP.matcher(page).results().toList();
        assertTrue(steps.size() > 15, "the page has only " + steps.size() + " commands");

        List<String> differences = new ArrayList<>();
        StringBuilder updated = new StringBuilder();
        try {
            Matcher step = STEP.matcher(page);
            while (step.find()) {
                String command = step.group(1);
                String output = step.group(2);
                String actual = runUntilItPrints(command, output);
                if (!same(output, actual)) {
                    differences.add(
                            "%n$ %s%n%sbut it printed%n%s".formatted(command, output, actual));
                }
                step.appendReplacement(
                        updated, Matcher.quoteReplacement("$ " + command + "\n" + actual));
            }
            step.appendTail(updated);
        } finally {
            background.forEach(Program::close);
            run("ops/local-cluster stop --dir " + DIRECTORY_IN_PAGE + " || true");
        }
        Path written = Path.of("target").resolve(Path.of(name).getFileName());
        Files.writeString(written, updated);
        assertEquals(
                List.of(), differences, "if intended: cp ops/" + written + " ops/docs/" + name);
    }

    /** Runs a command once, or a query until it prints the expected text or the timeout expires. */
    private String runUntilItPrints(String command, String expected) {
        if (command.endsWith(" &")) {
            background.add(
                    Program.start(shell("exec " + command.substring(0, command.length() - 1))));
            return "";
        }
        if (command.startsWith("kill %")) {
            for (Program job : background) {
                job.terminate();
                job.end(COMMAND_TIMEOUT);
            }
            return "";
        }
        if (command.startsWith("export ") || command.endsWith("; }")) {
            exports.append(command).append('\n');
            return run("");
        }
        if (!QUERY.matcher(command).matches()) {
            return run(command);
        }
        long deadline = System.nanoTime() + POLL_TIMEOUT.toNanos();
        while (true) {
            // grep exits with 1 until the line is logged.
            String actual = run(command.startsWith("grep ") ? command + " || true" : command);
            if (same(expected, actual) || System.nanoTime() - deadline > 0) {
                return actual;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** Returns the standard output and error of a command, which must exit with 0. */
    private String run(String command) {
        return Program.run(COMMAND_TIMEOUT, shell(command).toArray(String[]::new))
                .replace(directory.toString(), DIRECTORY_IN_PAGE);
    }

    private static boolean same(String expected, String actual) {
        return masked(expected).equals(masked(actual));
    }

    /** Replaces the variable parts, and the column padding that depends on their width. */
    private static String masked(String output) {
        return VARIABLE.matcher(output).replaceAll("*").replaceAll(" +", " ");
    }

    private List<String> shell(String command) {
        return List.of(
                "env",
                "-C",
                ROOT.toString(),
                "bash",
                "-ec",
                (exports + command).replace(DIRECTORY_IN_PAGE, directory.toString()));
    }
}
