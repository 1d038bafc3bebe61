package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when a flush reaches the mirrors, and when it need not (P4). */
final class FlushTest {

    private static final long PLENTY = 1L << 40;

    private final CoordinatorFixture fixture =
            new CoordinatorFixture(List.of(A, B), PLENTY, PLENTY);

    private void synced() {
        for (var mirror : List.of(A, B)) {
            fixture.answerFlush(mirror);
        }
    }

    /** An earlier coordinator may have acknowledged what no mirror has synced. */
    @Test
    void aRepeatedFlushSkipsTheMirrorsUnlessThereWasAWrite() {
        CoordinatorFixture.Outcome first = fixture.flush();
        assertEquals("open", first.toString());
        synced();
        assertEquals("done", first.toString());

        assertEquals("done", fixture.flush().toString());
        assertEquals(List.of(), fixture.taken(A));

        fixture.write(5, 1);
        CoordinatorFixture.Outcome again = fixture.flush();
        assertEquals("open", again.toString());
        fixture.reply(A, new MirrorReply.Written(10, PLENTY));
        fixture.reply(B, new MirrorReply.Written(10, PLENTY));
        synced();
        assertEquals("done", again.toString());
    }

    /** A later coordinator may have acknowledged writes that this one does not know of. */
    @Test
    void everyMirrorIsAskedIfThereMayBeAnotherCoordinator() {
        fixture.flush();
        synced();
        fixture.freeze(1000);
        CoordinatorFixture.Outcome flush = fixture.flush();
        assertEquals("open", flush.toString());
        fixture.pass(0);
        assertEquals("done", flush.toString());
        assertEquals(List.of(), fixture.taken(A), "for its promise, which needs no disk");
    }

    private void written(long seq) {
        fixture.reply(A, new MirrorReply.Written(seq, PLENTY));
        fixture.reply(B, new MirrorReply.Written(seq, PLENTY));
    }

    @Test
    void flushesOfTheSameChangesShareABarrier() {
        List<CoordinatorFixture.Outcome> both = List.of(fixture.flush(), fixture.flush());
        assertEquals("[open, open]", both.toString());
        synced();
        assertEquals("[done, done]", both.toString());
    }

    @Test
    void aBarrierIsNotSharedIfThereMayBeAnotherCoordinator() {
        fixture.flush();
        long first = only(fixture.taken(A), MirrorRequest.Flush.class).id();
        fixture.freeze(1000);
        CoordinatorFixture.Outcome second = fixture.flush();

        fixture.reply(A, new MirrorReply.Flushed(first));
        fixture.reply(B, new MirrorReply.Flushed(first));

        assertEquals("open", second.toString());
    }

    /** Leaves seq 14 as the last. */
    private void commitFiveTimes() {
        for (long seq = 10; seq < 15; seq++) {
            fixture.write(5, 1);
            written(seq);
            fixture.flush();
            synced();
        }
    }

    @Test
    void aPredictedFlushIsSentWithItsWrite() {
        commitFiveTimes();

        fixture.write(5, 1);
        written(15);
        synced();

        assertEquals("done", fixture.flush().toString());
        assertEquals(List.of(), fixture.taken(A));
    }

    @Test
    void aMispredictedFlushCoversNoLaterWriteAndIsNotRepeated() {
        commitFiveTimes();
        fixture.write(5, 1);
        fixture.write(6, 1);
        written(16);
        synced();

        CoordinatorFixture.Outcome flush = fixture.flush();
        assertEquals("open", flush.toString());
        synced();
        assertEquals("done", flush.toString());

        fixture.write(5, 1);
        assertEquals(1, fixture.taken(A).size());
    }
}
