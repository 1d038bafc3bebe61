package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A child process whose output is captured in a file. */
final class Program implements AutoCloseable {

    private static final Duration SIGNAL_LIMIT = Duration.ofSeconds(10);

    private final List<String> command;
    private final Process process;
    private final Path output;

    private Program(List<String> command, Process process, Path output) {
        this.command = command;
        this.process = process;
        this.output = output;
    }

    /** Starts a program; its standard output and error go to one file. */
    static Program start(List<String> command) {
        try {
            Path output = Files.createTempFile("ashlar-program-", ".out");
            Process process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(output.toFile())
                            .start();
            return new Program(command, process, output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Joins two parts of a command line. */
    static String[] concat(List<String> words, String... more) {
        return Stream.concat(words.stream(), Stream.of(more)).toArray(String[]::new);
    }

    /** Runs a program that must exit with code 0, and returns its output. */
    static String run(Duration limit, String... command) {
        try (Program program = start(List.of(command))) {
            return program.succeed(limit);
        }
    }

    /** Runs scenarios of a suite in {@code ops/testing}. Each must report that it passed. */
    static void runScenarios(Duration limit, String suite, List<String> scenarios) {
        List<String> runner = List.of(Path.of("testing/run").toAbsolutePath().toString(), suite);
        String printed = run(limit, concat(runner, scenarios.toArray(String[]::new)));
        System.out.println(printed);
        assertEquals(
                scenarios,
                printed.lines()
                        .filter(line -> line.contains(" passed in "))
                        .map(line -> line.substring(0, line.indexOf(' ')))
                        .toList(),
                printed);
    }

    /** Runs a program that must exit with a non-zero code, and returns its output. */
    static String runToFailure(Duration limit, String... command) {
        try (Program program = start(List.of(command))) {
            if (program.await(limit) == 0) {
                fail(program.command + " succeeded: " + program.output());
            }
            return program.output();
        }
    }

    /**
     * Skips the test if a program is missing. With {@code CI=true}, fails the test instead.
     *
     * @param debianPackage the package that provides the program
     */
    static void require(String program, String debianPackage) {
        boolean present =
                List.of("/usr/bin", "/usr/sbin", "/sbin", "/bin").stream()
                        .anyMatch(dir -> Files.isExecutable(Path.of(dir, program)));
        require(present, program + " is missing: install the package " + debianPackage);
    }

    /** Skips the test, or fails it in CI, if a file is missing. The message includes the remedy. */
    static void requireFile(Path file, String remedy) {
        require(Files.exists(file), file + " is missing, " + remedy);
    }

    /** Skips the test, or fails it in CI, unless it runs as root. */
    static void requireRoot(String message) {
        require(isRoot(), message);
    }

    static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /** Skips the test, or fails it in CI, if a precondition does not hold. */
    static void require(boolean present, String message) {
        if (!present && "true".equals(System.getenv("CI"))) {
            fail(message);
        }
        assumeTrue(present, message);
    }

    /** Closes the program's standard input. */
    void endInput() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a line to its standard input. */
    void say(String line) {
        try {
            process.outputWriter().append(line).append('\n').flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long pid() {
        return process.pid();
    }

    boolean running() {
        return process.isAlive();
    }

    /** Sends SIGKILL. */
    void kill() {
        process.destroyForcibly();
    }

    /** Sends SIGTERM. */
    void terminate() {
        signal("-TERM");
    }

    /** Freezes the program with SIGSTOP. */
    void pause() {
        signal("-STOP");
    }

    /** Resumes the program with SIGCONT. */
    void resume() {
        signal("-CONT");
    }

    private void signal(String signal) {
        run(SIGNAL_LIMIT, "sh", "-c", "kill " + signal + " " + process.pid());
    }

    /** Returns the output so far. */
    String output() {
        return TestFiles.read(output);
    }

    /** Waits until the output contains the pattern, and returns group 1 of the first match. */
    String awaitMatch(String what, Duration limit, Pattern pattern) {
        Supplier<List<MatchResult>> matches = () -> pattern.matcher(output()).results().toList();
        return Await.until(what, limit, matches, found -> !found.isEmpty()).getFirst().group(1);
    }

    /** Waits for the program to exit with any code, and returns its output. */
    String end(Duration limit) {
        await(limit);
        return output();
    }

    /** Waits for the program to exit with code 0, and returns its output. */
    String succeed(Duration limit) {
        int code = await(limit);
        assertEquals(0, code, () -> command + " ended with " + code + ": " + output());
        return output();
    }

    private int await(Duration limit) {
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroy(); // SIGTERM first, so that a script can stop its children
                boolean _ = process.waitFor(1, TimeUnit.MINUTES);
                process.destroyForcibly();
                fail(command + " still runs after " + limit + ": " + output());
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            Files.deleteIfExists(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
