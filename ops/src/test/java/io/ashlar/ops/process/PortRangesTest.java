package io.ashlar.ops.process;

import org.junit.jupiter.api.Test;

/** Runs the Python tests of how {@code ops/local-cluster} picks its ports. */
class PortRangesTest {

    @Test
    void stoppedClustersDoNotUseUpThePorts() {
        HistoryCheckerTest.run("test_port_ranges.py");
    }
}
