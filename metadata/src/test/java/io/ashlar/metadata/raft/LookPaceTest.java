package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LookPaceTest {
    private static final long CALM = Calm.BEFORE_REST.toNanos();
    private static final long TERM = Duration.ofSeconds(2).toNanos();

    private final LookPace pace = new LookPace(Duration.ofNanos(TERM), 0);

    private long plansInTenLooks() {
        return IntStream.range(0, 10).filter(_ -> pace.plans()).count();
    }

    @Test
    void aLeaderAtRestLooksRarelyAndPlansEachTime() {
        assertEquals(TERM / 20, pace.pauseNanos(CALM - 1));
        assertEquals(2, plansInTenLooks());

        assertEquals(TERM / 2, pace.pauseNanos(CALM));
        assertEquals(10, plansInTenLooks());
    }

    @Test
    void aStirEndsThePauseAndTheRest() {
        assertEquals(TERM / 2, pace.pauseNanos(CALM));
        pace.stir(CALM);

        assertTimeoutPreemptively(Duration.ofSeconds(30), () -> pace.await(Long.MAX_VALUE));
        assertEquals(TERM / 20, pace.pauseNanos(CALM));
    }
}
