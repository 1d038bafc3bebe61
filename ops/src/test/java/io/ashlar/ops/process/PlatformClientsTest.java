package io.ashlar.ops.process;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the Python tests of the Proxmox plugin and the Cinder driver. */
class PlatformClientsTest {
    @BeforeEach
    void requireInterpreters() {
        Program.require("prove", "perl");
        Program.requireFile(
                Path.of("/usr/lib/python3/dist-packages/requests"),
                "install the package python3-requests");
    }

    @Test
    void thePackagesWorkOnTheirHosts() {
        Program.require("dpkg-deb", "dpkg");
        Program.require("systemd-analyze", "systemd");
        HistoryCheckerTest.run("test_platform_hosts.py");
    }

    @Test
    void bothClientsSurviveFailingInstances() {
        HistoryCheckerTest.run("test_platform_clients.py");
    }
}
