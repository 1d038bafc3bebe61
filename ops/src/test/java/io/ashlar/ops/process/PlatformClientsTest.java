package io.ashlar.ops.process;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Runs the Python tests of the API clients in the Proxmox plugin and the Cinder driver. */
class PlatformClientsTest {
    @Test
    void bothClientsSurviveFailingInstances() {
        Program.require("prove", "perl");
        Program.requireFile(
                Path.of("/usr/lib/python3/dist-packages/requests"),
                "install the package python3-requests");
        HistoryCheckerTest.run("test_platform_clients.py");
    }
}
