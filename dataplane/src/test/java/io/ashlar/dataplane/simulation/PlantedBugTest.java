package io.ashlar.dataplane.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Shows that the checkers can fail: each planted bug is found with its stored seed, and that seed
 * passes without the bug.
 */
final class PlantedBugTest {
    private static final String RENEW =
            "; after a change of the protocol or the simulator, run: ops/simulate --planted --save";

    @ParameterizedTest
    @EnumSource
    void isFoundByItsStoredSeed(PlantedBug bug) {
        long seed = Objects.requireNonNull(PlantedSeeds.stored().get(bug), "no seed" + RENEW);

        assertFalse(
                Simulation.run(seed, bug.injector()).clean(),
                () -> "seed " + seed + " does not find " + bug + " (" + bug.rule() + ")" + RENEW);
        Simulation.Outcome without = Simulation.run(seed, BugInjector.NONE);
        assertTrue(without.clean(), without::report);
    }
}
