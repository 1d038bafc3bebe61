package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.Stage.A;
import static io.ashlar.dataplane.coordinator.Stage.B;
import static io.ashlar.dataplane.coordinator.Stage.only;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When mirrors are asked to sync, and when they need not be (P4). */
final class FlushTest {

    private static final long PLENTY = 1L << 40;

    private final Stage stage = new Stage(List.of(A, B), PLENTY, PLENTY);

    private void synced() {
        for (var mirror : List.of(A, B)) {
            var flush = only(stage.taken(mirror), MirrorRequest.Flush.class);
            stage.reply(mirror, new MirrorReply.Flushed(flush.id()));
        }
    }

    /** An earlier coordinator may have acknowledged what no mirror has synced. */
    @Test
    void theFirstAsksEveryMirrorAndTheNextNobodyUnlessSomethingWasWritten() {
        Stage.Outcome first = stage.flush();
        assertEquals("open", first.toString());
        synced();
        assertEquals("done", first.toString());

        assertEquals("done", stage.flush().toString());
        assertEquals(List.of(), stage.taken(A));

        stage.write(5, 1);
        Stage.Outcome again = stage.flush();
        assertEquals("open", again.toString());
        stage.reply(A, new MirrorReply.Written(10, PLENTY));
        stage.reply(B, new MirrorReply.Written(10, PLENTY));
        synced();
        assertEquals("done", again.toString());
    }

    /** A later one may have acknowledged writes meanwhile, of which this one does not know. */
    @Test
    void everyMirrorIsAskedIfThereMayBeAnotherCoordinator() {
        stage.flush();
        synced();
        stage.freeze(1000);
        Stage.Outcome flush = stage.flush();
        assertEquals("open", flush.toString());
        stage.pass(0);
        assertEquals("done", flush.toString());
        assertEquals(List.of(), stage.taken(A), "for its promise, which needs no disk");
    }

    private void written(long seq) {
        stage.reply(A, new MirrorReply.Written(seq, PLENTY));
        stage.reply(B, new MirrorReply.Written(seq, PLENTY));
    }

    @Test
    void flushesOfTheSameChangesShareABarrier() {
        List<Stage.Outcome> both = List.of(stage.flush(), stage.flush());
        assertEquals("[open, open]", both.toString());
        synced();
        assertEquals("[done, done]", both.toString());
    }

    @Test
    void aBarrierIsNotSharedIfThereMayBeAnotherCoordinator() {
        stage.flush();
        long first = only(stage.taken(A), MirrorRequest.Flush.class).id();
        stage.freeze(1000);
        Stage.Outcome second = stage.flush();

        stage.reply(A, new MirrorReply.Flushed(first));
        stage.reply(B, new MirrorReply.Flushed(first));

        assertEquals("open", second.toString());
    }

    /** Leaves seq 14 as the last. */
    private void commitFiveTimes() {
        for (long seq = 10; seq < 15; seq++) {
            stage.write(5, 1);
            written(seq);
            stage.flush();
            synced();
        }
    }

    @Test
    void aFlushThatFollowsEveryWriteTravelsWithIt() {
        commitFiveTimes();

        stage.write(5, 1);
        written(15);
        synced();

        assertEquals("done", stage.flush().toString());
        assertEquals(List.of(), stage.taken(A));
    }

    @Test
    void aWrongGuessCoversNoLaterWriteAndIsNotRepeated() {
        commitFiveTimes();
        stage.write(5, 1);
        stage.write(6, 1);
        written(16);
        synced();

        Stage.Outcome flush = stage.flush();
        assertEquals("open", flush.toString());
        synced();
        assertEquals("done", flush.toString());

        stage.write(5, 1);
        assertEquals(1, stage.taken(A).size());
    }
}
