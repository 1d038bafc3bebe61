package io.ashlar.dataplane.nbd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.front.VolumeLoads;
import io.ashlar.dataplane.nbd.protocol.Dialect;
import io.ashlar.dataplane.volume.VolumeActivity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks requests that wait for their volume's fair share, over real sockets. */
final class DeferredRequestsTest {

    /** More than the kernel buffers for a socket that is not read. */
    private static final int WRITES = 200;

    private static final int BYTES = 64 << 10;

    @TempDir private Path directory;

    @Test
    @Timeout(60)
    void aClientThatLeavesIsSeenToAndNothingOfItIsExecutedLater() throws Exception {
        VolumeLoads neverOverdue = new VolumeLoads(new VolumeActivity(), Duration.ofHours(1));
        try (TestServer server = TestServer.sharing(directory, neverOverdue)) {
            var volume = server.directory.add("v", 64 << 20);
            server.directory.add("n", 1 << 20);
            Queue<Runnable> held = new ConcurrentLinkedQueue<>();
            try (RawClient neighbour = RawClient.attach(server.address(), "n", Dialect.SIMPLE);
                    RawClient client = RawClient.attach(server.address(), "v", Dialect.SIMPLE)) {
                volume.steering().replies = held::add;
                for (int i = 0; i < WRITES; i++) {
                    neighbour.get(0, 512);
                    client.write(0, i, (long) i * BYTES, new byte[BYTES]);
                }
            }
            Await.until(() -> volume.steering().attachments.get() == 0);
            int asked = volume.steering().requests.get();
            assertTrue(asked < WRITES, "some were deferred");

            volume.loop().submit(() -> held.forEach(Runnable::run)).sync();

            assertEquals(asked, volume.loop().submit(volume.steering().requests::get).get());
        }
    }

    @Test
    @Timeout(60)
    void deferredRequestsBeginIfThoseInFlightHang() throws Exception {
        VolumeActivity activity = new VolumeActivity();
        activity.reporter().markBusy("n", 0, System.nanoTime() + Duration.ofHours(1).toNanos());
        try (TestServer server =
                TestServer.sharing(directory, new VolumeLoads(activity, Duration.ofMillis(1)))) {
            var volume = server.directory.add("v", 64 << 20);
            try (RawClient client = RawClient.attach(server.address(), "v", Dialect.SIMPLE)) {
                volume.steering().replies = _ -> {};
                for (int i = 0; i < WRITES; i++) {
                    client.write(0, i, (long) i * BYTES, new byte[BYTES]);
                }

                Await.until(() -> volume.steering().requests.get() == WRITES);
            }
        }
    }
}
