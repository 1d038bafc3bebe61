package io.ashlar.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RepeatedLinesTest {

    private static final String OURS = "io.ashlar.Shard";
    private static final String RATIS = "org.apache.ratis.Log";
    private static final long WINDOW = RepeatedLines.WINDOW.toNanos();

    private final LoggerContext context = new LoggerContext();
    private final PatternLayout layout = new PatternLayout();
    private final List<String> written = new ArrayList<>();
    private final RepeatedLines lines =
            new RepeatedLines(line -> written.add(layout.doLayout(line)));

    RepeatedLinesTest() {
        layout.setContext(context);
        layout.setPattern("%level %logger{0} %msg%nopex");
        layout.start();
    }

    private boolean log(String logger, Level level, String text, @Nullable Throwable thrown) {
        return lines.log(
                new LoggingEvent("", context.getLogger(logger), level, text, thrown, null), 0);
    }

    @Test
    void similarWarningsAreCountedAndTheCountIsWrittenAfterAMinute() {
        for (int i = 0; i < 1000; i++) {
            log(RATIS, Level.WARN, "call #" + i + " to peer-" + i % 3 + " failed", null);
        }
        assertTrue(lines.flush(WINDOW - 1));
        assertEquals(RepeatedLines.MAX_LINES, written.size());
        assertFalse(lines.flush(WINDOW));
        assertEquals(
                "WARN Log suppressed 980 similar lines, the last: call #999 to peer-0 failed",
                written.getLast());
        assertTrue(log(RATIS, Level.WARN, "call #1 to peer-1 failed", null));
    }

    @Test
    void fewStackTracesPassButThoseOfAnotherFailureDo() {
        for (int i = 0; i < 10; i++) {
            log(RATIS, Level.ERROR, "stream " + UUID.randomUUID(), new IllegalStateException());
        }
        assertEquals(RepeatedLines.MAX_STACK_TRACES, written.size());
        assertTrue(log(RATIS, Level.ERROR, "stream 1", new IllegalArgumentException()));
    }

    @Test
    void perVolumeInfoLinesAndDebugLinesAllPass() {
        for (int i = 0; i < 100; i++) {
            assertTrue(log(OURS, Level.INFO, "volume v" + i + ": serving", null));
            assertTrue(log(OURS, Level.DEBUG, "again", null));
            assertEquals(i < RepeatedLines.MAX_LINES, log(OURS, Level.INFO, "again", null));
        }
    }

    @Test
    void noCountIsLostWhenThereAreTooManyKindsOfLines() {
        for (int i = 0; i <= RepeatedLines.MAX_LINES; i++) {
            log(OURS, Level.WARN, "again", null);
        }
        for (int i = 0; i < RepeatedLines.MAX_KINDS; i++) {
            log(OURS, Level.INFO, "volume v" + i, null);
        }
        assertTrue(written.contains("WARN Shard suppressed 1 similar lines, the last: again"));
    }
}
