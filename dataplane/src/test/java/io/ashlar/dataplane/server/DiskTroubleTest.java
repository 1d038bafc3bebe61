package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.server.device.KnownDevices;
import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.metadata.model.DeviceState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a cluster keeps serving when disks corrupt data or fail. */
@Timeout(120)
@Tag("long")
class DiskTroubleTest {

    private static final int SIZE = 8 << 20;

    @TempDir private static Path directory;
    @AutoClose private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TestCluster(directory, ServerSetup::scrubContinuously);
    }

    /** Flips one bit of a block in the log of a server's device. */
    private static void rot(String server, byte[] content, int block) throws IOException {
        Path log = cluster.device(server).resolve("log");
        int from = block << Blocks.SHIFT;
        ServerFiles.corrupt(log, Arrays.copyOfRange(content, from, from + Blocks.SIZE), 1000);
    }

    /** P10: scrubbing finds the blocks although no client has the volume attached. */
    @Test
    void theScrubFindsRottenBlocksAndHasThemRepaired() throws Exception {
        cluster.createVolume("rotten", SIZE);
        byte[] content = TestValues.random(1, SIZE);
        cluster.writeAndFlush("server-1", "rotten", content);
        rot("server-1", content, 5);
        rot("server-2", content, 5);
        rot("server-2", content, 6);
        rot("server-3", content, 2047);

        Await.until("four repairs", 30, () -> cluster.repairedBlocks() >= 4);
        Await.until("a round more", 30, new RoundsMore(2));
        // Block 5 was bad twice: reading it for one mirror may have found the other.
        assertTrue(cluster.count("server-2", "scrub.blocks.bad") >= 1);
        for (String server : cluster.names()) {
            cluster.stop(server);
            try (DeviceInspector inspector = DeviceInspector.open(cluster.device(server))) {
                assertEquals(List.of(), inspector.verify(), server);
            }
            cluster.start(server);
        }
        assertArrayEquals(content, cluster.read("server-3", "rotten", SIZE));
    }

    /** A condition that holds once every server has completed this many more scrub rounds. */
    private static final class RoundsMore implements Await.Condition<RuntimeException> {

        private final long[] wanted;

        RoundsMore(int rounds) {
            wanted =
                    cluster.names().stream()
                            .mapToLong(s -> cluster.count(s, "scrub.rounds") + rounds)
                            .toArray();
        }

        @Override
        public boolean holds() {
            List<String> names = List.copyOf(cluster.names());
            for (int i = 0; i < wanted.length; i++) {
                if (cluster.count(names.get(i), "scrub.rounds") < wanted[i]) {
                    return false;
                }
            }
            return true;
        }
    }

    @Test
    void aDeviceThatFailsTakesItsMirrorsOutAndNothingElse() throws Exception {
        cluster.createVolume("lives", SIZE);
        byte[] content = TestValues.random(2, SIZE);
        try (NbdClient client = cluster.connect("server-3", "lives")) {
            client.write(0, content);
            client.flush();
            assertEquals(3, cluster.inSync("lives"));

            long start = System.nanoTime();
            closeFilesOf(cluster.deviceRow("server-3").id().toString());
            client.trim(1 << 20, Blocks.SIZE);
            byte[] changed = TestValues.random(3, 1 << 20);
            client.write(1 << 20, changed);
            client.flush();
            long stalled = (System.nanoTime() - start) / 1_000_000;
            System.arraycopy(changed, 0, content, 1 << 20, changed.length);

            System.out.println("a failed device stalled its coordinator " + stalled + " ms");
            assertEquals(2, cluster.inSync("lives"));
            assertArrayEquals(content, client.read(0, SIZE));
            Await.until(
                    "the device is shown as failed",
                    30,
                    () -> cluster.deviceRow("server-3").state() == DeviceState.FAILED);
            assertEquals(DeviceState.ONLINE, cluster.deviceRow("server-1").state());
        }
        assertArrayEquals(content, cluster.read("server-2", "lives", SIZE));
        // The server restarts with a healthy device, and is resynced.
        cluster.stop("server-3");
        cluster.start("server-3");
        Await.until("three in sync", 30, () -> cluster.inSync("lives") == 3);
        Await.until(
                "the device is shown as well",
                30,
                () -> cluster.deviceRow("server-3").state() == DeviceState.ONLINE);
    }

    /** The server runs without the device, and admits it as soon as it appears. */
    @Test
    void aDeviceWhoseDiskIsMountedLateJoinsTheOthers() throws Exception {
        cluster.createVolume("late", SIZE);
        byte[] content = TestValues.random(4, SIZE);
        Path device = cluster.device("server-2");
        Path disk = device.resolveSibling("disk");
        try (NbdClient client = cluster.connect("server-1", "late")) {
            client.write(0, content);
            client.flush();
            cluster.stop("server-2");
            Path known = device.resolveSibling("devices.properties");
            String mount = KnownDevices.mountPoint(device).toString();
            String mounted = Files.readString(known).replace(" " + mount + "\n", " /disk\n");
            Files.writeString(known, mounted);
            Files.move(device, disk);
            Files.createDirectory(device);

            cluster.start("server-2");
            assertEquals(DeviceState.FAILED, cluster.deviceRow("server-2").state());
            client.write(0, TestValues.random(5, 1 << 20));
            System.arraycopy(TestValues.random(5, 1 << 20), 0, content, 0, 1 << 20);
            client.flush();
            assertEquals(2, cluster.inSync("late"));

            Files.delete(device);
            Files.move(disk, device);
            Await.until("three in sync", 30, () -> cluster.inSync("late") == 3);
            assertEquals(DeviceState.ONLINE, cluster.deviceRow("server-2").state());
        }
        assertArrayEquals(content, cluster.read("server-2", "late", SIZE));
    }

    /**
     * Makes the device thread's next write fail, as if the disk had gone: the JDK closes a channel
     * whose thread is interrupted. Follow it with a trim, which always runs on that thread; a data
     * write may run on an event loop instead.
     */
    private static void closeFilesOf(String device) {
        String name = "device-" + device.substring(0, 8);
        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals(name))
                .forEach(Thread::interrupt);
    }
}
