package io.ashlar.ops.process;

import org.junit.jupiter.api.Test;

/** Runs the Python tests of the script that keeps an NVMe host connected. */
class NvmeHostServiceTest {

    @Test
    void followsTheDiscoveryLogOnAFakeKernel() {
        HistoryCheckerTest.run("test_nvme_host.py");
    }
}
