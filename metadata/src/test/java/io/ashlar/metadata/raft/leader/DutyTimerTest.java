package io.ashlar.metadata.raft.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class DutyTimerTest {

    private static final Duration TERM = Duration.ofSeconds(2);

    private final DutyTimer timer = new DutyTimer(TERM);

    @Test
    void aLeaderPollsTwentyTimesPerTermAndPlansOnEveryFifthPoll() {
        assertEquals(TERM.toNanos() / 20, timer.intervalNanos());
        assertEquals(2, IntStream.range(0, 10).filter(_ -> timer.beginPoll()).count());
    }

    @Test
    @Timeout(120)
    void aWakeUpBeforeTheWaitEndsIt() throws InterruptedException {
        timer.wakeUp();
        assertFalse(timer.await(Duration.ofHours(1).toNanos()));
    }
}
