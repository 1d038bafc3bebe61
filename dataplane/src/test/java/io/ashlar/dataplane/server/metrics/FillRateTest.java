package io.ashlar.dataplane.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FillRateTest {
    private static final long GIB = 1L << 30;
    private static final long PLENTY = 1L << 50;

    private final FillRate rate = new FillRate();
    private long now = Long.MAX_VALUE - TimeUnit.HOURS.toNanos(2);
    private long live = 1000 * GIB;
    private long copied;

    FillRateTest() {
        rate.add(now, live, copied);
    }

    private void run(int hours, long gibPerHour, boolean copying) {
        for (int i = 0; i < 4 * hours; i++) {
            now += TimeUnit.MINUTES.toNanos(15);
            live += gibPerHour * GIB / 4;
            copied += copying ? 1 : 0;
            rate.add(now, live, copied);
        }
    }

    private void assertGibPerDay(long expected, long freeBytes) {
        assertEquals(OptionalLong.of(expected * GIB), rate.bytesPerDay(freeBytes));
    }

    @Test
    void isUnknownForFiveHours() {
        run(4, 1, false);
        assertEquals(OptionalLong.empty(), rate.bytesPerDay(GIB));
        run(1, 1, false);
        assertGibPerDay(24, PLENTY);
    }

    @Test
    void neitherABurstNorADeletionChangesTheRate() {
        for (long burst : List.of(500L, -500L)) {
            run(5, 1, false);
            run(1, burst, false);
            for (int hour = 0; hour < 130; hour++) {
                assertGibPerDay(24, GIB);
                run(1, 1, false);
            }
        }
    }

    @Test
    void aLongResyncIsNoGrowth() {
        run(6, 0, false);
        run(100, 50, true);
        assertGibPerDay(0, GIB);
    }

    @Test
    void aNightlyJobIsGrowthAndADailyCycleIsNot() {
        for (int day = 0; day < 5; day++) {
            run(1, 10, false);
            run(23, 0, false);
        }
        assertGibPerDay(10, PLENTY);
        for (int day = 0; day < 5; day++) {
            run(23, 1, false);
            run(1, -23, false);
        }
        assertGibPerDay(0, 150 * GIB);
    }

    @Test
    void aNewRateCountsAtOnceIfItSoonFillsTheDevice() {
        run(200, 0, false);
        run(3, 10, false);
        assertGibPerDay(240, 100 * GIB);
        assertGibPerDay(0, 1000 * GIB);
    }

    @Test
    void aFastFillCountsAfterFiveMinutesIfItSoonFillsTheDevice() {
        for (int minute = 0; minute < 5; minute++) {
            now += TimeUnit.MINUTES.toNanos(1);
            live += 10 * GIB;
            rate.add(now, live, copied);
        }
        assertGibPerDay(10 * 24 * 60, 150 * GIB);
        assertEquals(OptionalLong.empty(), rate.bytesPerDay(1000 * GIB));
    }

    @Test
    void shrinkingIsNoGrowth() {
        run(6, -1, false);
        assertGibPerDay(0, GIB);
    }
}
