package io.ashlar.dataplane.store.log.gc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CleaningDebtTest {

    private final CleaningDebt debt = new CleaningDebt();

    @ParameterizedTest
    @CsvSource({"0.5, 1, 1", "0.75, 1, 3", "0.75, 0.5, 1.5", "0.2, 2, 0.5", "0.5, 0, 0"})
    void copiesFollowTheUtilizationAndTheShortage(double u, double shortage, double copies) {
        long written = 0;
        long passed = 0;
        for (; written < 64 << 20; written += 4096) {
            debt.written(4096, shortage);
            if (debt.isDue()) {
                long step = debt.victimBytes(u);
                debt.cleaned(step, u);
                passed += step;
            }
        }
        assertEquals(copies, passed * u / written, 0.01);
    }

    @Test
    void aStepThatGoesTooFarDelaysTheNext() {
        debt.cleaned(2 << 20, 0.5);
        debt.written(1 << 20, 1);
        assertFalse(debt.isDue());
        debt.written(CleaningDebt.MIN_BYTES, 1);
        assertTrue(debt.isDue());
    }

    @Test
    void theDebtIsLimited() {
        debt.written(1L << 40, 1);
        assertEquals(CleaningDebt.MAX_BYTES, debt.victimBytes(0));
    }
}
