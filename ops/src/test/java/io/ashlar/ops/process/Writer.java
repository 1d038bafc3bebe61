package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Runs {@code write_and_remember.py}, a libnbd client that records every acknowledged write. */
final class Writer implements AutoCloseable {

    // Debian installs python3-libnbd for this interpreter only.
    static final String PYTHON = "/usr/bin/python3";

    private static final Duration END_LIMIT = Duration.ofMinutes(1);

    private final Program program;

    private Writer(Program program) {
        this.program = program;
    }

    /** Skips the test, or fails it in CI, if libnbd is missing. */
    static void require() {
        Program.require("nbdsh", "python3-libnbd");
    }

    /** Starts writing through the first available server. */
    static Writer start(String... uris) {
        return startWith(List.of(), uris);
    }

    /**
     * Returns the option for a writer that runs while many processes restart. In the short form it
     * pauses between writes, because a continuous writer takes half of a two-core machine.
     */
    static String paced() {
        return "--pause=" + TestForm.choose(0.01, 0.0);
    }

    /** Starts a writer through a wrapper command, to which the writer's command is appended. */
    static Writer startWith(List<String> runner, String... uris) {
        Path script = Path.of("src", "test", "python", "write_and_remember.py");
        List<String> command = new ArrayList<>(runner);
        command.addAll(List.of(PYTHON, script.toString()));
        command.addAll(Arrays.asList(uris));
        return new Writer(Program.start(command));
    }

    /** Waits until this many further writes are acknowledged. */
    void awaitMore(int writes, Duration limit) {
        int wanted = acknowledged() + writes;
        Await.until(
                wanted + " acknowledged writes",
                limit,
                this::acknowledged,
                count -> count >= wanted || !program.running());
        assertTrue(program.running(), program::output);
    }

    /** Returns the number of acknowledged writes that the client last printed. */
    int acknowledged() {
        List<String> lines = program.output().lines().toList();
        // The last line may be incomplete.
        return lines.size() < 2 ? 0 : Integer.parseInt(lines.get(lines.size() - 2));
    }

    /** Stops writing and returns the summary. Fails if an acknowledged write was lost. */
    JsonNode finish() {
        program.endInput();
        return LocalCluster.json(program.succeed(END_LIMIT).lines().toList().getLast());
    }

    @Override
    public void close() {
        program.close();
    }
}
