package io.ashlar.dataplane.store.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SyncPaceTest {
    private static final int MIB = 1 << 20;
    private static final int EARLY = (int) (SyncPace.EARLY_BYTES / MIB);

    /** The log syncs after so many anyway. */
    private static final int USUAL = 32;

    private final SyncPace pace = new SyncPace();

    /** Writes until a sync is due, and syncs; returns the MiB that it covered. */
    private int sync(int millis, int millisPerMib) {
        int mib = 0;
        for (; mib < USUAL && !pace.isDue(); mib++) {
            pace.queued(MIB);
        }
        pace.took(Duration.ofMillis(millis + (long) millisPerMib * mib).toNanos(), pace.begin());
        return mib;
    }

    private List<Integer> syncs(int count, int millis, int millisPerMib) {
        return Stream.generate(() -> sync(millis, millisPerMib)).limit(count).toList();
    }

    @Test
    void aDiskThatSyncsQuicklyIsNotAskedMoreOften() {
        assertEquals(Collections.nCopies(50, USUAL), syncs(50, 15, 0));
    }

    @Test
    void oneThatHoardsIsMostlySyncedEarly() {
        for (int i = 0; i < 3; i++) {
            assertEquals(USUAL, sync(1, 2));
            assertEquals(Collections.nCopies(SyncPace.RUN, EARLY), syncs(SyncPace.RUN, 1, 2));
        }
    }

    @Test
    void oneWhoseEverySyncIsSlowIsSeldomAskedForNothing() {
        List<Integer> covered = syncs(1000, 30, 0);
        int mib = covered.stream().mapToInt(Integer::intValue).sum();
        assertTrue(mib > 1000 * USUAL * 4 / 5, mib + " MiB in 1,000 syncs");
    }

    @ParameterizedTest
    @CsvSource({"2, 8", "15, 64"})
    void oneStallIsSoonForgotten(int millis, int early) {
        sync(3000, 0);
        assertEquals(early, Collections.frequency(syncs(1000, millis, 0), EARLY));
    }

    @Test
    void aSyncOfLittleTellsNothing() {
        pace.queued(EARLY * MIB);
        pace.took(Duration.ofSeconds(1).toNanos(), pace.begin());
        assertEquals(USUAL, sync(0, 0));
    }
}
