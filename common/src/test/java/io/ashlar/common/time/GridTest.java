package io.ashlar.common.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SuppressWarnings("deprecation")
final class GridTest {
    @ParameterizedTest
    @CsvSource({"4000, 400", "4003, 397", "4375, 25", "4399, 400", "-100, 100"})
    void aPauseEndsOnTheGridUnlessThatIsTooNear(long now, long pause) {
        assertEquals(pause, Grid.pauseNanos(400, now));
    }
}
