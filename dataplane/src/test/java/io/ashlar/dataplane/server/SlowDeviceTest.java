package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows a slow device of a real coordinator from its heartbeats to the status and to its reads.
 * The latencies are scripted; {@code DiskLatencyTest} covers their measurement.
 */
@Timeout(180)
@Tag("long")
final class SlowDeviceTest {

    private static final int BYTES = 1 << 20;
    private static final long FAST_MICROS = 1_000;
    private static final long SLOW_MICROS = 200_000;

    private final AtomicLong diskReads = new AtomicLong();

    /** The latency that server 1 reports. The others always report {@link #FAST_MICROS}. */
    private volatile long firstMicros = FAST_MICROS;

    /**
     * Replaces the latencies in a server's heartbeats, and counts the disk reads that server 1
     * really made.
     */
    private MetadataClient reporting(MetadataClient client, DeviceId device, boolean first) {
        Function<Query.Heartbeat, Answer> replace =
                heartbeat -> {
                    ServerLoad load = heartbeat.report().load();
                    if (first) {
                        load.devices().forEach(measured -> diskReads.addAndGet(measured.reads()));
                    }
                    var latency =
                            new ServerLoad.DeviceLatency(
                                    device, 0, 0, 5, first ? firstMicros : FAST_MICROS);
                    return client.ask(
                            new Query.Heartbeat(
                                    heartbeat.server(),
                                    heartbeat.nonce(),
                                    heartbeat
                                            .report()
                                            .withLoad(load.withDevices(List.of(latency)))));
                };
        return ScriptedClient.around(client).answer(Query.Heartbeat.class, replace);
    }

    private static boolean reportsSlow(TestCluster cluster, List<String> servers) {
        return cluster.client().ask(new Query.ShowStatus()) instanceof Answer.Status status
                && status.problems().stream()
                        .filter(problem -> problem.is(ProblemKind.SLOW_DEVICE))
                        .map(Problem::subject)
                        .toList()
                        .equals(servers);
    }

    private static boolean readsRemotely(TestCluster cluster, NbdClient client, byte[] data)
            throws IOException {

        long before = cluster.receivedBytes("server-1");
        assertArrayEquals(data, client.read(0, BYTES));
        return cluster.receivedBytes("server-1") - before >= BYTES;
    }

    @Test
    void aSlowDeviceIsReportedProbedAndAvoidedUntilItRecovers(@TempDir Path directory)
            throws Exception {
        try (TestCluster cluster =
                new TestCluster(
                        directory,
                        _ -> {},
                        peer -> peer.withLatencyWindow(Duration.ofMillis(250)))) {
            for (String server : cluster.names()) {
                DeviceId device = cluster.deviceRow(server).id();
                cluster.stop(server);
                cluster.start(
                        server, client -> reporting(client, device, server.equals("server-1")));
            }
            cluster.createVolume("db", 8 << 20);
            firstMicros = SLOW_MICROS;
            Await.until("the status names it", 60, () -> reportsSlow(cluster, List.of("server-1")));
            Await.until("the unused device is probed", 60, () -> diskReads.get() > 0);

            try (NbdClient client = cluster.connect("server-1", "db")) {
                byte[] data = TestValues.filled(1, BYTES);
                client.write(0, data);
                Await.until(
                        "reads are remote",
                        60,
                        () -> cluster.inSync("db") == 3 && readsRemotely(cluster, client, data));

                firstMicros = FAST_MICROS;
                Await.until("it has recovered", 60, () -> reportsSlow(cluster, List.of()));
                Await.until(
                        "reads are local again", 60, () -> !readsRemotely(cluster, client, data));
            }
        }
    }
}
