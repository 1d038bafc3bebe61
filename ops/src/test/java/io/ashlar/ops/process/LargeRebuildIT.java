package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.metadata.model.NewsKind;
import io.ashlar.ops.volume.VolumeReport;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Rebuilds a volume with one written block in every MiB, which gives the longest lists of blocks,
 * on servers with 256 MiB of heap. {@code -Dashlar.gib} sets its size. Each TiB needs about 20 GiB
 * of disk.
 */
@Tag("long")
@Tag("full")
class LargeRebuildIT {

    private static final long GIB = Long.getLong("ashlar.gib", 256);
    private static final Duration LIMIT = Duration.ofSeconds(120 + 2 * GIB);
    private static final List<String> SERVERS = List.of("server-1", "server-2", "server-3");
    private static final Set<NewsKind> FAILURES =
            Set.of(NewsKind.SERVER_GONE, NewsKind.DEVICE_FAILED, NewsKind.MIRROR_LEFT);

    @AutoClose
    private final LocalCluster cluster =
            LocalCluster.startPlain(
                    "large-rebuild",
                    "--peers=1",
                    "--device-bytes=" + ((GIB / 10 + 4) << 30),
                    "-Xmx256m",
                    "-XX:MaxDirectMemorySize=256m",
                    "-Dashlar.memory.mib=4096");

    @Test
    void noServerFailsAndAnotherVolumeKeepsItsMirrors() {
        Writer.require();
        cluster.ashlar("settings", "--balancer", "off");
        // All extents begin on the first server, so that the end of the test reads only copies.
        SERVERS.stream().skip(1).forEach(server -> cluster.ashlar("server", "drain", server));
        cluster.createVolume("large", GIB + "GiB", "--mirrors", "1");
        long setUp = cluster.events().getLast().number();
        blocks("write", "server-1");
        SERVERS.stream().skip(1).forEach(server -> cluster.ashlar("server", "undrain", server));
        cluster.createVolume("other", "64MiB");

        try (Writer other = Writer.start(cluster.uri("server-1", "other"), "--pause=0.01")) {
            other.awaitMore(10, LIMIT);
            long began = System.nanoTime();
            cluster.ashlar("volume", "set", "large", "--mirrors", "2");
            cluster.await(
                    "every extent has two copies",
                    "large",
                    LIMIT,
                    volume ->
                            volume.mirrors().stream().filter(VolumeReport.Mirror::inSync).count()
                                    == 2 * Math.ceilDiv(GIB, 16));
            System.out.println(
                    "%d GiB rebuilt in %s; the other volume: %s"
                            .formatted(
                                    GIB,
                                    Duration.ofNanos(System.nanoTime() - began),
                                    other.finish()));
        }
        assertEquals(
                List.of(),
                cluster.events().stream()
                        .filter(event -> event.number() > setUp && FAILURES.contains(event.kind()))
                        .toList());
        SERVERS.forEach(
                server -> assertFalse(cluster.log(server).contains("OutOfMemoryError"), server));

        cluster.kill("server-1");
        blocks("verify", "server-2");
    }

    private void blocks(String action, String server) {
        Program.run(
                LIMIT,
                Writer.PYTHON,
                "src/test/python/sparse_blocks.py",
                action,
                cluster.uri(server, "large"));
    }
}
