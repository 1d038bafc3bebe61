package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.model.ExtentFlush;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when an extent is reported as idle, and which writes must then wait for a sync (H41). */
final class IdlePointTest {

    private static final long ROOM = 1L << 40;
    private static final List<MirrorId> MIRRORS =
            List.of(CoordinatorFixture.A, CoordinatorFixture.B);

    private final CoordinatorFixture fixture = new CoordinatorFixture(MIRRORS, ROOM, ROOM);
    private final List<ExtentFlush> reports = fixture.recordIdleExtents();

    /** The mirrors answer the requests that they have now. */
    private void answer() {
        fixture.pass(25);
        List<List<MirrorRequest>> requests = MIRRORS.stream().map(fixture::taken).toList();
        for (int i = 0; i < MIRRORS.size(); i++) {
            for (MirrorRequest request : requests.get(i)) {
                if (request instanceof MirrorRequest.Write write) {
                    fixture.reply(
                            MIRRORS.get(i),
                            new MirrorReply.Written(write.record().position().seq(), ROOM));
                } else if (request instanceof MirrorRequest.Flush flush) {
                    fixture.reply(MIRRORS.get(i), new MirrorReply.Flushed(flush.id()));
                }
            }
        }
    }

    private boolean writeWaitsForASync() {
        CoordinatorFixture.Outcome write = fixture.write(0, 1);
        answer();
        boolean waits = !write.toString().equals("done");
        answer();
        assertEquals("done", write.toString());
        return waits;
    }

    @Test
    void onlyTheFirstWriteAfterATakeoverOrAReportWaitsForASync() {
        assertTrue(writeWaitsForASync());
        assertFalse(writeWaitsForASync());
        fixture.flush();
        answer();
        assertEquals(List.of(), reports);
        fixture.pass(1500);
        assertEquals(
                List.of(fixture.coordinator().lastSeqs()),
                reports.stream().map(report -> report.position().seq()).toList());

        assertTrue(writeWaitsForASync());
        assertFalse(writeWaitsForASync());
    }

    @Test
    void anExtentThatNobodyFlushesIsNotReported() {
        assertTrue(writeWaitsForASync());
        fixture.pass(5000);
        assertEquals(List.of(), reports);
    }
}
