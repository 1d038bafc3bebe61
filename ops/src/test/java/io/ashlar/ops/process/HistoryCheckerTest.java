package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the Python tests of the checkers that verify client histories. */
class HistoryCheckerTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void agreesWithASearchThroughEveryOrder() {
        run("test_history.py");
    }

    @Test
    void findsWritesThatShowAgainAfterNewerOnes() {
        run("test_resent.py");
    }

    static void run(String tests) {
        Program.require("python3", "python3");
        Path path = Path.of("src", "test", "python", tests);
        String printed = Program.run(LIMIT, "/usr/bin/python3", path.toString());
        // unittest also exits with 0 if tests were skipped or none ran.
        assertTrue(printed.matches("(?s).*\nRan [1-9]\\d* tests? in \\S+\n\nOK\n"), printed);
    }
}
