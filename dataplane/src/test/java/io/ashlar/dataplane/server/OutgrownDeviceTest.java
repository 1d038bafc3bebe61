package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumePolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes more to a thin volume than its first device holds, with a real metadata peer, servers and
 * stores.
 */
@Timeout(300)
@Tag("long")
class OutgrownDeviceTest {

    private static final int MIB = 1 << 20;
    private static final int EXTENTS = 6;
    private static final long EXTENT = 32L * MIB;

    @TempDir private Path directory;

    @Test
    void theBalancerSpreadsAThinVolumeBeforeItsDeviceIsFull() throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, server -> server.useOneDevice(128L * MIB))) {
            cluster.balance(true);
            drainOthers(cluster, true);
            cluster.createVolume("v", EXTENTS * EXTENT, EXTENT, new VolumePolicy(1, 1));
            try (NbdClient client = cluster.connect("server-1", "v")) {
                write(client, 0, 9);
                awaitReportedUse(cluster, 9L * EXTENTS * MIB);
                drainOthers(cluster, false);
                while (!(cluster.client().ask(new Query.ShowBalance(false))
                                instanceof Answer.Balance balance
                        && balance.pause().isEmpty()
                        && balance.running().isEmpty()
                        && balance.spread() <= 0.25)) {
                    LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
                }
                write(client, 9, 22); // 132 MiB in all
                for (int extent = 0; extent < EXTENTS; extent++) {
                    for (int at = 0; at < 22; at++) {
                        assertArrayEquals(
                                data(extent, at),
                                client.read(extent * EXTENT + (long) at * MIB, MIB));
                    }
                }
            }
        }
    }

    /** Until the heartbeats have reported the data, the cluster looks balanced. */
    private static void awaitReportedUse(TestCluster cluster, long bytes) {
        while (!(cluster.client().ask(new Query.ListServers(true)) instanceof Answer.Servers servers
                && servers.reports().values().stream()
                                .filter(report -> !report.devices().isEmpty())
                                .count()
                        == 3
                && servers.reports().values().stream()
                        .flatMap(report -> report.devices().stream())
                        .anyMatch(space -> space.usedBytes() >= bytes))) {
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    private static void drainOthers(TestCluster cluster, boolean draining) {
        for (String server : List.of("server-2", "server-3")) {
            cluster.done(new Command.DrainServer(new ServerId(server), draining));
        }
    }

    /** Writes the same range, in MiB, of every extent. */
    private static void write(NbdClient client, int from, int to) throws IOException {
        for (int at = from; at < to; at++) {
            for (int extent = 0; extent < EXTENTS; extent++) {
                client.write(extent * EXTENT + (long) at * MIB, data(extent, at));
            }
        }
        client.flush();
    }

    private static byte[] data(int extent, int at) {
        return TestValues.random(100L * extent + at, MIB);
    }
}
