package io.ashlar.metadata.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.VerificationRow.Pass;
import io.ashlar.metadata.model.VerificationRow.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The times and rates of periodic verification. */
class VerificationRowTest {
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;

    private final VerificationRow verified =
            VerificationRow.initial("/s", "", DAY).verifiedAsOf(2 * DAY);

    @ParameterizedTest
    @CsvSource({"1, 1, 0, 9", "100, 1, 0, 203", "100, 4, 0, 810", "100, 1, 5, 1215"})
    void aPassEndsWithinThePeriodAtALimitedRate(
            long tebibytes, int share, int daysLate, long maxMebibytes) {
        long start = 2 * DAY;
        while (!verified.isPassDue(start)) {
            start += HOUR;
        }
        start += daysLate * DAY;
        long total = tebibytes << 40;
        long now = start;
        for (long read = 0; read < total; now += HOUR) {
            long rate =
                    verified.with(new Pass(start, total, read, "", 0)).bytesPerSecond(share, now);
            assertTrue(rate >> 20 <= maxMebibytes, rate + " at " + (now - start) / HOUR);
            read += rate * 3600 / share;
        }
        assertFalse(verified.isOverdue(now));
        assertTrue(verified.isOverdue(32 * DAY + 1));
    }

    @Test
    void aNewPeriodCausesNeitherAProblemNorAnEarlyPass() {
        VerificationRow shorter = verified.with(new Settings(7 * 86_400, 5), 20 * DAY);
        assertFalse(shorter.isOverdue(27 * DAY));
        assertTrue(shorter.isPassDue(21 * DAY));
        assertEquals(5, shorter.bytesPerSecond(1, 21 * DAY));
        assertFalse(verified.with(new Settings(90 * 86_400, 0), 20 * DAY).isPassDue(60 * DAY));
        VerificationRow off = verified.with(new Settings(0, 0), 20 * DAY);
        assertFalse(off.isOverdue(999 * DAY) || off.isDue(1, 999 * DAY));
    }

    @Test
    void anotherRunnerGoesFirstAfterAFailure() {
        long now = 25 * DAY;
        VerificationRow failed = verified.with(new VerificationRow.Claim(1, false, now, "no key"));
        assertFalse(failed.isDue(2, now));
        assertTrue(failed.isDue(2, now + 60_000));
        assertFalse(failed.isDue(1, now + 60_000));
        assertTrue(failed.isDue(1, now + 120_000));
    }
}
