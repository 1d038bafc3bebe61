package io.ashlar.dataplane.front;

import static io.ashlar.dataplane.front.QueueModel.MILLI;
import static io.ashlar.dataplane.front.QueueModel.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.volume.VolumeActivity;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

final class FairShareTest {

    private static final Executor LOOP = Runnable::run;

    /** Four of these fill the initial window. */
    private static final long WRITE = 32 << 10;

    private static final long SHORT_READ = 512;
    private static final long FLUSH = 0;
    private static final int ALL = 100;

    private final VolumeActivity activity = new VolumeActivity();
    private final VolumeLoads loads = new VolumeLoads(activity, QueueModel.HANG_TIME);
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private int woken;

    private FairShare connect(String volume) {
        return new FairShare(
                loads.enter(volume, LOOP), () -> woken++, (task, _) -> timers.add(task));
    }

    private static int admitted(FairShare share, long request, long now) {
        int count = 0;
        for (; count < ALL && share.admits(request); count++) {
            share.begun(request, now);
        }
        return count;
    }

    private static void complete(FairShare share, int writes, long start) {
        for (int i = 0; i < writes; i++) {
            share.ended(WRITE, start, start + MILLI);
        }
    }

    @Test
    void aVolumeWithoutBusyNeighboursHasNoBound() {
        connect("idle").begun(WRITE, 0);
        activity.reporter().markBusy("greedy", WRITE, 2 * SECOND);

        assertEquals(ALL, admitted(connect("greedy"), WRITE, 2 * SECOND));
        assertEquals(ALL, admitted(connect("greedy"), WRITE, 2 * SECOND + 20 * MILLI));
    }

    @Test
    void besideABusyNeighbourItGoesOnAsItIsAnswered() {
        connect("modest").begun(WRITE, 0);
        FairShare greedy = connect("greedy");
        assertEquals(4, admitted(greedy, WRITE, MILLI));

        complete(greedy, 1, MILLI);

        assertEquals(1, woken);
        assertEquals(1, admitted(greedy, WRITE, 50 * MILLI));
        assertTrue(greedy.admits(FLUSH));
        assertEquals(16, admitted(connect("third"), SHORT_READ, 50 * MILLI));

        complete(greedy, 1, MILLI);
        assertEquals(ALL, admitted(greedy, WRITE, 2 * SECOND), "the others have fallen silent");
    }

    @Test
    void connectionsOfAVolumeHaveOneShareAndOneThatLeavesGivesItsPartBack() {
        connect("modest").begun(WRITE, 0);
        FairShare first = connect("greedy");
        FairShare second = connect("greedy");
        assertEquals(4, admitted(first, WRITE, MILLI));
        assertEquals(1, admitted(second, WRITE, MILLI));

        first.close();

        assertEquals(3, admitted(second, WRITE, MILLI));
    }

    @Test
    void hungRequestsNoLongerCountTowardsTheWindow() {
        connect("modest").begun(WRITE, 0);
        FairShare share = connect("v");
        assertEquals(4, admitted(share, WRITE, MILLI));

        timers.remove().run();

        assertEquals(1, woken);
        assertEquals(4, admitted(share, WRITE, 101 * MILLI));
        complete(share, 4, MILLI);
        assertFalse(share.admits(WRITE));
        complete(share, 1, 101 * MILLI);
        assertTrue(share.admits(WRITE));
    }

    @Test
    void requestsDoNotHangWhileOthersComplete() {
        connect("modest").begun(WRITE, 0);
        FairShare share = connect("v");
        assertEquals(4, admitted(share, WRITE, MILLI));
        complete(share, 1, MILLI);
        assertEquals(1, admitted(share, WRITE, 2 * MILLI));

        timers.remove().run();
        assertFalse(share.admits(WRITE));

        timers.remove().run();
        assertTrue(share.admits(WRITE));
    }
}
