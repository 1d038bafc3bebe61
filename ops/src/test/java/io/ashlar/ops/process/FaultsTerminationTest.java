package io.ashlar.ops.process;

import org.junit.jupiter.api.Test;

/** Runs the Python tests that check that the fault suites leave no daemon running. */
class FaultsTerminationTest {

    @Test
    void theClusterIsStoppedWheneverSigtermArrives() {
        HistoryCheckerTest.run("test_termination.py");
    }
}
