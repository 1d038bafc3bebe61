package io.ashlar.ops.health.doctor;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static io.ashlar.ops.testing.MemoryCluster.spaceReport;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.ops.machine.ClusterVersions;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.testing.MemoryCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterCheckTest {

    private static final long GIB = 1L << 30;

    private final MemoryCluster catalog = new MemoryCluster(() -> 0);

    private void server(int number, String version, long free) {
        server(number, version, 100 * GIB - free, free);
    }

    private void server(int number, String version, long used, long free) {

        catalog.register(
                number, "server-" + number, "zone", device(number, "/disk" + number, 100 * GIB));
        catalog.heartbeat(number, spaceReport(version, number, used, free));
    }

    private List<String> found(int closedPort) {
        Answer.Servers servers = catalog.servers();
        return ClusterCheck.of(
                        servers,
                        servers.problems(),
                        ClusterVersions.of(Map.of(), servers),
                        address -> address.port() != closedPort)
                .stream()
                .map(warning -> warning.kind() + " " + warning.subject())
                .toList();
    }

    @Test
    void aHealthyClusterPasses() {
        server(1, "1", 50 * GIB);
        server(2, "1", 15 * GIB);
        assertEquals(List.of(), found(0));
    }

    @Test
    void freeSpaceIsComparedWithTheUsableSpace() {
        server(1, "1", 62 * GIB, 12 * GIB);
        server(2, "1", 63 * GIB, 11 * GIB);
        assertEquals(List.of("device-filling server-2:/disk2"), found(0));
    }

    @Test
    void findsFullAndFailedDisksClosedPortsLostServersAndMixedVersions() {
        server(1, "1", 9 * GIB);
        server(2, "2", 50 * GIB);
        server(3, "2", 50 * GIB);
        catalog.submit(
                new Command.ReportDevice(
                        new ServerId("server-2"), new DeviceId(new UUID(4, 2)), true));
        catalog.expire(3);
        assertEquals(
                List.of(
                        "disk /disk2 of server-2",
                        "port server-2",
                        "server server-3",
                        "device-filling server-1:/disk1",
                        "version servers"),
                found(8002));
    }

    @Test
    void aDaemonThatMayOpenFewFilesIsNamed(@TempDir Path process) throws Exception {
        Files.writeString(
                process.resolve("cmdline"),
                "java\0-cp\0x\0io.ashlar.ops.cli.Ashlar\0server\0--name\0s1\0");
        Files.writeString(process.resolve("limits"), "Max open files   1024   524288   files\n");
        Optional<Warning> few = MachineCheck.limits(process);
        assertTrue(few.orElseThrow().message().contains("1024 files"), few::toString);
        Files.writeString(process.resolve("limits"), "Max open files   65536   524288   files\n");
        assertEquals(Optional.empty(), MachineCheck.limits(process));
    }
}
