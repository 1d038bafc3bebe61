package io.ashlar.dataplane.nbd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.nbd.protocol.RequestHeader;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

final class FairShareTest {

    private static final long MILLI = 1_000_000;
    private static final Executor LOOP = Runnable::run;
    private static final RequestHeader WRITE = new RequestHeader(0, 1, 0, 0, 128 << 10);
    private static final RequestHeader SHORT_READ = new RequestHeader(0, 0, 0, 0, 512);
    private static final RequestHeader FLUSH = new RequestHeader(0, 3, 0, 0, 0);
    private static final int ALL = 100;

    private final VolumeActivity neighbours = new VolumeActivity();
    private int woken;

    private FairShare connect(String volume) {
        return new FairShare(neighbours.enter(volume, LOOP), () -> woken++);
    }

    private static int admitted(FairShare share, RequestHeader request, long now) {
        int count = 0;
        for (; count < ALL && share.admits(request); count++) {
            share.begun(request, now);
        }
        return count;
    }

    @Test
    void aVolumeWithoutBusyNeighboursHasNoBound() {
        connect("idle").begun(WRITE, 0);

        assertEquals(ALL, admitted(connect("greedy"), WRITE, 200 * MILLI));
        assertEquals(ALL, admitted(connect("greedy"), WRITE, 220 * MILLI));
    }

    @Test
    void besideABusyNeighbourItGoesOnAsItIsAnswered() {
        connect("modest").begun(WRITE, 0);
        FairShare greedy = connect("greedy");
        assertEquals(4, admitted(greedy, WRITE, MILLI));

        greedy.ended(WRITE);

        assertEquals(1, woken);
        assertEquals(1, admitted(greedy, WRITE, 50 * MILLI));
        assertTrue(greedy.admits(FLUSH));
        assertEquals(32, admitted(connect("third"), SHORT_READ, 50 * MILLI));

        greedy.ended(WRITE);
        assertEquals(ALL, admitted(greedy, WRITE, 200 * MILLI), "the others have fallen silent");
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
}
