package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.store.log.Damage;
import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.metadata.model.VolumePolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages a map page on one mirror of each volume in a chain of clones. The scrub is off. */
@Timeout(180)
@Tag("long")
final class DamagedCloneMapTest {

    private static final String DAMAGED = "server-1";
    private static final List<String> CHAIN = List.of("base", "child", "vm");

    /** More pages than may be dirty, so that a checkpoint stores the first one. */
    private static final int PAGES = 140;

    private static final int PAGE = Blocks.PER_PAGE << Blocks.SHIFT;

    @ParameterizedTest
    @ValueSource(strings = {"base", "child", "vm"})
    void oneReadOfTheCloneRepairsThePage(String volume, @TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, DamagedCloneMapTest::setUp)) {
            byte[] expected = createChain(cluster);
            cluster.stop(DAMAGED);
            Damage.toMapPage(cluster.device(DAMAGED), cluster.location(volume, DAMAGED).mirror());
            cluster.start(DAMAGED);

            assertArrayEquals(expected, cluster.read(DAMAGED, "vm", PAGE));
            Await.until("it is found", 30, () -> cluster.count(DAMAGED, "scrub.blocks.bad") > 0);
            Path badPages = cluster.device(DAMAGED).resolve("bad-pages");
            Await.until(
                    "it is repaired",
                    30,
                    () ->
                            cluster.repairedBlocks() >= cluster.count(DAMAGED, "scrub.blocks.bad")
                                    && (Files.notExists(badPages) || Files.size(badPages) == 0));

            assertArrayEquals(expected, cluster.read(DAMAGED, "vm", PAGE));
            cluster.stop(DAMAGED);
            try (DeviceInspector device = DeviceInspector.open(cluster.device(DAMAGED))) {
                assertEquals(List.of(), device.verify());
            }
        }
    }

    private static void setUp(ServerSetup server) {
        server.scrub = new ServerConfig.Scrub(0, Duration.ZERO, /* followsCapacity= */ false);
        server.mapBytes = 1 << 20;
    }

    /** Each volume writes another block of each page. Returns the last one's first page. */
    private static byte[] createChain(TestCluster cluster) throws IOException {
        byte[] expected = new byte[PAGE];
        cluster.createVolume(CHAIN.getFirst(), (long) PAGES * PAGE);
        for (int i = 0; i < CHAIN.size(); i++) {
            if (i > 0) {
                cluster.snapshot(CHAIN.get(i - 1), "s");
                cluster.cloneSnapshot(CHAIN.get(i - 1), "s", CHAIN.get(i), new VolumePolicy(3, 1));
            }
            byte[] block = TestValues.random(i, Blocks.SIZE);
            System.arraycopy(block, 0, expected, i * Blocks.SIZE, Blocks.SIZE);
            try (NbdClient client = cluster.connect(DAMAGED, CHAIN.get(i))) {
                for (long page = 0; page < PAGES; page++) {
                    client.write(page * PAGE + (long) i * Blocks.SIZE, block);
                }
                client.flush();
            }
        }
        for (String name : CHAIN) {
            Await.until(name + " is idle", 60, () -> cluster.holder(name).isEmpty());
        }
        return expected;
    }
}
