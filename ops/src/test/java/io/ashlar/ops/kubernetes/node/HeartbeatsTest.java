package io.ashlar.ops.kubernetes.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.testing.MemoryCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatsTest {

    private final MemoryCluster cluster = MemoryCluster.withTwoVolumes();
    private final List<String> checked = new ArrayList<>();
    private final Heartbeats heartbeats =
            new Heartbeats(cluster, "n1", () -> List.of("data"), checked::add);
    private long nanos;

    /** Returns whether the heartbeat has checked the volume. */
    private boolean after(int leaderSeconds, int ownSeconds) {
        cluster.pass(Duration.ofSeconds(leaderSeconds));
        nanos += Duration.ofSeconds(ownSeconds).toNanos();
        checked.clear();
        heartbeats.send(List.of(), () -> nanos);
        return !checked.isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"60,4", "4,60"})
    void volumesAreCheckedAtTheStartAndForAMinuteAfterAGapOnEitherClock(
            int leaderSeconds, int ownSeconds) {
        assertTrue(after(0, 0));
        assertFalse(after(4, 4));
        assertTrue(after(leaderSeconds, ownSeconds));
        assertEquals(14, IntStream.range(0, 30).filter(_ -> after(4, 4)).count());
    }
}
