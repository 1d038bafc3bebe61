package io.ashlar.ops.cli.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyProgressTest {

    /** Returns the output of a copy that takes 100 s and reports its completion twice. */
    private static String copy(boolean terminal) {
        StringWriter err = new StringWriter();
        AtomicLong nanos = new AtomicLong();
        CopyProgress progress = new CopyProgress(new PrintWriter(err), terminal, nanos::get);
        for (int second = 1; second <= 100; second++) {
            nanos.set(Duration.ofSeconds(second).toNanos());
            progress.show(second / 100.0, 1 << 30);
        }
        progress.show(1, 1 << 30);
        progress.end();
        return err.toString();
    }

    @Test
    void redrawsOneLineOnATerminal() {
        String output = copy(true);
        assertEquals(100, output.chars().filter(c -> c == '\r').count());
        assertEquals(output.length() - 1, output.indexOf('\n'));
    }

    @Test
    void aCheckDoesNotTellTheCallerOfABackgroundCommandThatWorkHasBegun(@TempDir Path directory) {
        Path marker = directory.resolve("started");
        CopyProgress progress =
                new CopyProgress(new PrintWriter(new StringWriter()), false, () -> 0);
        System.setProperty("ashlar.background.marker", marker.toString());
        try {
            progress.showCheck(0.5, 1);
            assertFalse(Files.exists(marker));
            progress.show(0.5, 1);
            assertTrue(Files.exists(marker));
        } finally {
            System.clearProperty("ashlar.background.marker");
        }
    }

    @Test
    void printsAFewPlainLinesElsewhere() {
        String output = copy(false);
        assertFalse(output.contains("\r"), output);
        assertEquals(4, output.lines().count(), output);
        assertTrue(output.lines().toList().getLast().contains("100 %"), output);
    }
}
