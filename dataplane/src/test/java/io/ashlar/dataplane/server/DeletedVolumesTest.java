package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.Await;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A deleted volume leaves nothing on the heap, however its clients and its lease have ended. */
@Timeout(180)
final class DeletedVolumesTest {

    private static final Pattern STATE_OF_A_VOLUME =
            Pattern.compile(
                    "(\\d+) +\\d+ +io\\.ashlar\\.[a-z.]+(VolumeHost|MirrorSession|AttachBarrier|HolderSession|HostedSession|Mirror|BlockMap|PendingChanges|VolumeLookup\\$Cached)\\s");

    @TempDir private Path directory;

    /** Counts objects after a full garbage collection. */
    private static Map<String, Integer> liveObjects() throws JMException {
        Object histogram =
                ManagementFactory.getPlatformMBeanServer()
                        .invoke(
                                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                                "gcClassHistogram",
                                new Object[] {new String[0]},
                                new String[] {String[].class.getName()});
        return STATE_OF_A_VOLUME
                .matcher(histogram.toString())
                .results()
                .collect(
                        Collectors.toMap(
                                row -> row.group(2), row -> Integer.valueOf(row.group(1))));
    }

    private static NbdClient write(TestCluster cluster, String server, String volume)
            throws IOException {
        NbdClient client = cluster.connect(server, volume);
        client.write(0, NbdClient.nonZero(4096));
        return client;
    }

    private static boolean delete(TestCluster cluster, String volume, boolean force) {
        return cluster.client().submit(new Command.DeleteVolume(volume, force).permanently())
                instanceof Answer.Done;
    }

    private static void expireViews(TestCluster cluster) {
        cluster.names().forEach(name -> cluster.server(name).expireViews());
    }

    @Test
    void leavesNothingOnCoordinatorsForwardersAndMirrors() throws Exception {
        Map<String, Integer> before = liveObjects();
        try (TestCluster cluster = new TestCluster(directory)) {
            List.of("idle", "lingering", "attached", "remote")
                    .forEach(name -> cluster.createVolume(name, 1 << 20));
            cluster.start("server-4"); // it has no mirror
            write(cluster, "server-1", "idle").close();
            write(cluster, "server-4", "lingering").close();
            assertTrue(delete(cluster, "lingering", true));
            Await.until(() -> delete(cluster, "idle", false));
            try (NbdClient _ = write(cluster, "server-1", "attached");
                    NbdClient _ = write(cluster, "server-2", "attached");
                    NbdClient _ = write(cluster, "server-4", "remote")) {
                assertTrue(liveObjects().containsKey("MirrorSession"));
                assertTrue(delete(cluster, "attached", true));
                assertTrue(delete(cluster, "remote", true));
                // The clients do not disconnect.
                assertEquals(List.of(), leftSince(before, cluster));
            }
        }
    }

    /** Polls until no class has more objects than before, and returns those that keep them. */
    private static List<String> leftSince(Map<String, Integer> before, TestCluster cluster)
            throws JMException {
        for (int poll = 0; ; poll++) {
            expireViews(cluster);
            List<String> left =
                    liveObjects().entrySet().stream()
                            .filter(now -> now.getValue() > before.getOrDefault(now.getKey(), 0))
                            .map(Object::toString)
                            .toList();
            if (left.isEmpty() || poll == 30) {
                return left;
            }
            LockSupport.parkNanos(Duration.ofSeconds(2).toNanos()); // each poll stops the servers
        }
    }

    @Test
    void theViewOfAVolumeInUseStaysForAnOutageOfTheMetadataGroup() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("used", 1 << 20);
            try (NbdClient used = write(cluster, "server-1", "used")) {
                IntStream.range(0, 10).forEach(_ -> expireViews(cluster));
                used.flush(); // after the checks on the same loop
                cluster.silenceMetadata();
                write(cluster, "server-1", "used").close();
            } finally {
                cluster.endSilence();
            }
        }
    }
}
