package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class CopyBudgetTest {

    private static final long SECOND = 1_000_000_000L;

    @Test
    void keepsTheRateOverTimeWhateverTheSizeOfThePieces() {
        for (long piece : new long[] {4096, 1 << 20, 7 << 20}) {
            CopyBudget budget = new CopyBudget(10 << 20, 0, new ListPermits());
            long copied = 0;
            for (long now = 0; now < 20 * SECOND; now += SECOND / 1000) {
                while (budget.take(piece, now)) {
                    copied += piece;
                }
            }
            assertEquals(
                    200.0 * (1 << 20),
                    (double) copied,
                    (double) ((1 << 20) + piece),
                    "piece " + piece);
        }
    }

    @Test
    void aPauseIsNotFollowedByABurst() {
        CopyBudget budget = new CopyBudget(10 << 20, 0, new ListPermits());
        long copied = 0;
        while (budget.take(4096, 100 * SECOND)) {
            copied += 4096;
        }
        assertTrue(copied <= (1 << 20) + 8192, "copied " + copied);
    }

    @Test
    void aRefundFillsTheBucketAtMost() {
        CopyBudget budget = new CopyBudget(10 << 20, 0, new ListPermits());
        budget.charge(7 << 20, 0);
        assertFalse(budget.any(SECOND / 2));

        budget.refund(7 << 20, SECOND / 2);

        assertTrue(budget.take(1 << 20, SECOND / 2));
        assertFalse(budget.any(SECOND / 2));
    }

    /** A volume of 64 TiB has 4096 extents, and each may have to be copied. */
    @Test
    void bytesInFlightDoNotGrowWithTheNumberOfResyncs() {
        CopyBudget budget = new CopyBudget(10 << 20, 0, new ListPermits());
        budget.others(3);
        for (int resyncs = 1; resyncs <= 4093; resyncs++) {
            budget.begins();
            int copies = 0;
            while (budget.mayBegin(copies)) {
                copies++;
            }
            int blocks = copies * Math.min(256, budget.blocks()) * (resyncs + 3);
            assertTrue(copies > 0 && blocks <= 4096, resyncs + ": " + blocks);
        }
    }

    @Test
    void theOldVersionsOfManyResyncsFitInto64MiB() {
        CopyBudget shared = new CopyBudget(1 << 20, 0, new ListPermits());
        for (int resyncs = 1; resyncs <= 300; resyncs++) {
            shared.begins();
            assertTrue(resyncs * Math.min(256, 49 * shared.blocks(49)) <= 16384, "of " + resyncs);
            assertEquals(shared.blocks(), shared.blocks(1));
        }
    }
}
