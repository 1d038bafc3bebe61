package io.ashlar.dataplane.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ExtentId;
import io.ashlar.dataplane.server.ScriptedClient;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.FlushedPosition;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that flush reports are rate-limited, and are not lost when the metadata group fails. */
final class FlushReportsTest {

    private final MetadataClient client = ScriptedClient.NONE.answer(Command.class, this::submit);

    private final List<List<ExtentFlush>> sent = new ArrayList<>();
    private long now;
    private boolean down;
    private final FlushReports reports = new FlushReports(client, () -> now);

    private static ExtentFlush flush(long extent, long seq) {
        return new ExtentFlush(new ExtentId(extent), 1, new FlushedPosition(1, seq));
    }

    @Test
    void sendsTheFirstFlushAtOnceAndThenTheNewestOfEachInterval() {
        reports.add(flush(1, 1));
        reports.send();
        reports.add(flush(1, 2));
        reports.add(flush(1, 3));
        reports.send();
        assertEquals(FlushReports.INTERVAL, reports.pause(() -> {}));
        now += FlushReports.INTERVAL.toNanos();
        reports.send();
        assertEquals(List.of(List.of(flush(1, 1)), List.of(flush(1, 3))), sent);
        assertEquals(PeriodicTasks.IDLE_INTERVAL, reports.pause(() -> {}));
    }

    @Test
    void repeatsWhatTheGroupDidNotAnswer() {
        reports.add(flush(1, 1));
        down = true;
        assertThrows(StorageException.class, reports::send);
        down = false;
        now += FlushReports.INTERVAL.toNanos();
        reports.send();
        assertEquals(List.of(List.of(flush(1, 1))), sent);
    }

    @Test
    void busyExtentsDoNotStarveTheOthers() {
        for (int round = 1; round <= 2; round++) {
            for (int extent = 1; extent <= 1001; extent++) {
                reports.add(flush(extent, round));
            }
            reports.send();
            now += FlushReports.INTERVAL.toNanos();
        }
        assertEquals(flush(1001, 2), sent.getLast().getFirst());
    }

    private Answer submit(Command command) {
        if (down) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "no leader");
        }
        sent.add(((Command.RecordFlushes) command).flushes());
        return new Answer.Done();
    }
}
