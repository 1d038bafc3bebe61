package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.ashlar.common.id.Opener;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ServerReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that every server can serve every volume, with a real metadata peer, devices and sockets.
 */
@Timeout(120)
@Tag("long")
class AnyServerTest {

    private static final int SIZE = 48 << 20;

    @TempDir private static Path directory;
    @AutoClose private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TestCluster(directory);
    }

    @Test
    void whatOneServerWritesAllRead() throws Exception {
        cluster.createVolume("shared", SIZE);
        byte[] model = new byte[SIZE];
        try (NbdClient one = cluster.connect("server-1", "shared");
                NbdClient two = cluster.connect("server-2", "shared");
                NbdClient three = cluster.connect("server-3", "shared")) {
            assertEquals(Optional.of("server-1"), cluster.holder("shared"));
            assertEquals(SIZE, two.size());
            Random random = new Random(5);
            List<NbdClient> clients = List.of(one, two, three);
            for (int i = 0; i < 120; i++) {
                NbdClient writer = clients.get(random.nextInt(3));
                byte[] data = new byte[1 + random.nextInt(i % 20 == 0 ? 3 << 20 : 12_000)];
                random.nextBytes(data);
                int at = random.nextInt(SIZE - data.length);
                if (i % 10 == 0) {
                    writer.writeThrough(at, data);
                } else {
                    writer.write(at, data);
                }
                System.arraycopy(data, 0, model, at, data.length);
                byte[] back = clients.get(random.nextInt(3)).read(at, data.length);
                assertArrayEquals(data, back, "write " + i);
            }
            two.trim(1000, 2 << 20);
            Arrays.fill(model, 1000, 1000 + (2 << 20), (byte) 0);
            three.flush();
            byte[] large = new byte[32 << 20];
            random.nextBytes(large);
            two.write(777, large);
            System.arraycopy(large, 0, model, 777, large.length);
            for (NbdClient client : clients) {
                assertArrayEquals(Arrays.copyOf(model, 32 << 20), client.read(0, 32 << 20));
                assertArrayEquals(
                        Arrays.copyOfRange(model, 32 << 20, SIZE),
                        client.read(32 << 20, SIZE - (32 << 20)));
            }
        }
    }

    @Test
    void clientsAtDifferentServersWorkAtOnce() throws Exception {
        cluster.createVolume("busy", SIZE);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Integer>> workers = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                workers.add(threads.submit(worker("server-" + (1 + i % 3), i)));
            }
            for (Future<Integer> worker : workers) {
                assertEquals(400, worker.get());
            }
        }
    }

    /** Each client writes its own blocks, adjacent to those of the others. */
    private static Callable<Integer> worker(String server, int number) {
        return () -> {
            int good = 0;
            try (NbdClient client = cluster.connect(server, "busy")) {
                Random random = new Random(number);
                for (int i = 0; i < 400; i++) {
                    byte[] data = new byte[1024];
                    random.nextBytes(data);
                    long at = (random.nextInt(64) * 6L + number) * 1024;
                    client.write(at, data);
                    good += Arrays.equals(data, client.read(at, data.length)) ? 1 : 0;
                }
            }
            return good;
        };
    }

    /** The deleted volume is still served for its client, at one server and through another. */
    @Test
    void aNameMeansTheVolumeThatHasItNow() throws Exception {
        cluster.createVolume("again", SIZE);
        byte[] old = TestValues.random(11, 8192);
        try (NbdClient holder = cluster.connect("server-1", "again");
                NbdClient other = cluster.connect("server-2", "again")) {
            holder.write(0, old);
            assertArrayEquals(old, other.read(0, old.length));
            cluster.client().submit(new Command.DeleteVolume("again", true));
            cluster.createVolume("again", SIZE);
            for (String server : List.of("server-1", "server-2")) {
                assertArrayEquals(
                        new byte[old.length], cluster.read(server, "again", old.length), server);
            }
        }
    }

    @Test
    void theGroupHearsHowFullTheDevicesAre() throws Exception {
        cluster.createVolume("data", SIZE);
        try (NbdClient client = cluster.connect("server-1", "data")) {
            client.write(0, NbdClient.nonZero(20 << 20));
        }
        Await.until("all devices report it", 120, () -> allDevicesHold(20 << 20));
    }

    private static boolean allDevicesHold(long bytes) {
        List<ServerReport.DeviceSpace> devices = cluster.deviceSpaces();
        return devices.size() == 3
                && devices.stream().allMatch(d -> d.usedBytes() >= bytes && d.freeBytes() > 0);
    }

    /** Checks P9 at the lease holder, and through another server. */
    @Test
    void attachesWithItsContextWhileTheMetadataGroupIsSilent() throws Exception {
        cluster.createVolume("known", SIZE);
        try (NbdClient holder = cluster.connect("server-1", "known");
                NbdClient other = cluster.connect("server-2", "known")) {
            holder.write(0, new byte[] {7});
            cluster.silenceMetadata();
            for (String server : List.of("server-1", "server-2")) {
                try (NbdClient next = new NbdClient(cluster.nbd(server), "known", true)) {
                    assertEquals(SIZE, next.size(), server);
                }
            }
            assertArrayEquals(new byte[] {7}, other.read(0, 1));
        } finally {
            cluster.endSilence();
        }
    }

    /** Checks P9 for an owner that was disconnected for longer than an idle lease lasts. */
    @Test
    void anOwnerReconnectsWhileTheMetadataGroupIsSilent() throws Exception {
        cluster.createVolume("owned", SIZE);
        cluster.createVolume("idle", SIZE);
        UUID id = UUID.randomUUID();
        Opener opener = new Opener("web", id, id, "nbd0", id, "");
        cluster.accepted(new Command.TakeVolume(cluster.row("owned").id(), opener, false));
        cluster.writeAndFlush("server-1", "owned:1", new byte[] {7});
        cluster.writeAndFlush("server-1", "idle", new byte[] {7});
        cluster.await("the idle lease ends", "idle", view -> !view.hasLiveHolder());

        cluster.silenceMetadata();
        try {
            assertArrayEquals(new byte[] {7}, cluster.read("server-1", "owned:1", 1));
        } finally {
            cluster.endSilence();
        }
    }

    @Test
    void backgroundWorkKeepsNoLeaseForAnAbsentOwner() throws Exception {
        cluster.createVolume("absent", SIZE);
        UUID id = UUID.randomUUID();
        Opener opener = new Opener("web", id, id, "nbd0", id, "");
        cluster.accepted(new Command.TakeVolume(cluster.row("absent").id(), opener, false));

        cluster.snapshot("absent", "s");

        cluster.await("the lease ends", "absent", view -> !view.hasLiveHolder());
    }

    @Test
    void theVolumeGoesOnElsewhereWhenItsHolderStops() throws Exception {
        cluster.createVolume("moving", SIZE);
        byte[] data = TestValues.random(9, 100_000);
        try (NbdClient holder = cluster.connect("server-3", "moving");
                NbdClient other = cluster.connect("server-1", "moving")) {
            other.write(12_345, data);
            holder.flush();
        }
        cluster.stop("server-3");
        try (NbdClient one = cluster.connect("server-1", "moving");
                NbdClient two = cluster.connect("server-2", "moving")) {
            assertNotEquals(Optional.of("server-3"), cluster.holder("moving"));
            assertArrayEquals(data, one.read(12_345, data.length));
            two.write(12_346, data);
            assertArrayEquals(data, one.read(12_346, data.length));
        }
        cluster.start("server-3");
        try (NbdClient again = cluster.connect("server-3", "moving")) {
            assertArrayEquals(data, again.read(12_346, data.length));
        }
    }
}
