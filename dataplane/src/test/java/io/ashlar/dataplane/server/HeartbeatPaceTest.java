package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.ServerReport;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HeartbeatPaceTest {
    private static final Duration REST = Duration.ofHours(1);

    private String version = "1";
    private boolean busy;
    private Duration allowed = REST;
    private int woken;
    private final HeartbeatPace pace =
            new HeartbeatPace(
                    () -> new ServerReport(version, List.of(), List.of()),
                    () -> busy,
                    _ -> allowed);

    private Duration beat() {
        assertEquals(version, pace.begin().version());
        return pace.pause(() -> woken++);
    }

    @Test
    void itRestsOnlyIfItIsIdleAndMay() {
        assertEquals(REST, beat());
        busy = true;
        assertEquals(HeartbeatPace.AWAKE, beat());
        pace.look();
        busy = false;
        allowed = Duration.ZERO;
        assertEquals(HeartbeatPace.AWAKE, beat());
        assertEquals(0, woken);
    }

    @Test
    void workOrNewsEndARest() {
        assertEquals(REST, beat());
        pace.look();
        assertEquals(0, woken);

        version = "2";
        pace.look();
        assertEquals(1, woken);

        assertEquals(REST, beat());
        busy = true;
        pace.look();
        assertEquals(2, woken);
    }
}
