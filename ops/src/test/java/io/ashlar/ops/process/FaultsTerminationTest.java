package io.ashlar.ops.process;

import org.junit.jupiter.api.Test;

/** The fault suites leave no daemon behind. The tests are in Python, as the suites are. */
class FaultsTerminationTest {

    @Test
    void theClusterIsStoppedWheneverSigtermArrives() {
        HistoryCheckerTest.run("test_termination.py");
    }
}
