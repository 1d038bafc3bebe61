package io.ashlar.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.ashlar.common.config.Printable;
import io.ashlar.ops.cluster.EventsReport;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.snapshot.HoldsReport;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A user's text cannot control the operator's terminal, or forge a line. */
class EscapedOutputTest {
    private static final String TEXT = "é\033[2J\nERROR\233" + (char) 0x202e;
    private static final String SHOWN = "é\\u001b[2J\\u000aERROR\\u009b\\u202e";

    @Test
    void inTheLog() {
        LoggerContext logs = new LoggerContext();
        LoggingEvent event =
                new LoggingEvent(
                        "",
                        logs.getLogger("Test"),
                        Level.WARN,
                        "node {}",
                        null,
                        new Object[] {TEXT});
        String line = LogSetup.layout(logs).doLayout(event);
        assertTrue(line.endsWith(" WARN  Test node " + SHOWN + "\n"), line);
    }

    @Test
    void inEventsAndTables() {
        for (Report report :
                List.of(
                        new EventsReport.Event(
                                1, "2026-01-01T00:00:00Z", "api-request", "", "", TEXT, ""),
                        new HoldsReport(
                                List.of(
                                        new HoldsReport.Row(
                                                "db@s",
                                                "publication",
                                                Optional.empty(),
                                                TEXT,
                                                true))))) {
            assertTrue(report.text().endsWith(SHOWN), report.text());
        }
    }

    @Test
    void escapedJsonKeepsItsMeaning() throws IOException {
        assertEquals(
                TEXT,
                Json.MAPPER.readTree(Printable.lines(Json.text(List.of(TEXT)))).get(0).asString());
    }
}
