package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.SyncedMark;
import io.ashlar.dataplane.store.log.state.DiskLatency;
import io.ashlar.metadata.model.ServerLoad;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures a store whose disk takes 200 ms for each sync and uncached read of the log. */
@Timeout(60)
class DiskLatencyTest {

    private static final Duration DELAY = Duration.ofMillis(200);

    private volatile boolean slow;

    private final FaultyFiles.Fault fault =
            new FaultyFiles.Fault() {
                @Override
                public int read(String name, DeviceFile file, ByteBuffer target, long at)
                        throws IOException {
                    delay(name);
                    return file.read(target, at);
                }

                @Override
                public Optional<CachedBytes> cached(String name, DeviceFile file, long length) {
                    return Optional.empty();
                }

                @Override
                public void sync(String name, DeviceFile file) throws IOException {
                    delay(name);
                    file.sync();
                }
            };

    private void delay(String name) {
        long end = System.nanoTime() + DELAY.toNanos();
        while (slow
                && (name.equals("log") || name.equals(SyncedMark.NAME))
                && end - System.nanoTime() > 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    private LogStore newStore(Path directory) throws IOException {
        Samples.format(directory, "32MiB");
        return Samples.open(
                directory, fault, new LogOptions(1 << 20, 4 << 20, 2 << 20, 0, 2, 4, true));
    }

    @Test
    void readsAndSyncsAreReportedOnce(@TempDir Path directory) throws IOException {
        try (LogStore store = newStore(directory)) {
            BlockingClient client = new BlockingClient(store);
            client.create(M1, 1, 256);
            client.done(M1, Samples.write(1, 1, 0, Samples.payload(1, 1)));
            store.takeLatency();

            slow = true;
            client.done(M1, new StoreRequest.Sync());
            client.read(M1, Samples.range(0, 1));
            slow = false;

            ServerLoad.DeviceLatency latency = store.takeLatency();
            assertEquals(List.of(1L, 1L), List.of(latency.reads(), latency.writes()));
            assertTrue(latency.readMicros() >= DELAY.toNanos() / 1000, latency::toString);
            assertTrue(latency.writeMicros() >= DELAY.toNanos() / 1000, latency::toString);
            assertEquals(0, store.takeLatency().reads());
        }
    }

    @Test
    void aProbeMeasuresTheSyncOfAnUnusedDisk(@TempDir Path directory) throws IOException {
        try (LogStore store = newStore(directory)) {
            BlockingClient client = new BlockingClient(store);
            client.create(M1, 1, 256);
            store.takeLatency();

            slow = true;
            store.probe();
            Await.until(
                    "the probe reports a slow sync",
                    30,
                    () -> store.takeLatency().writeMicros() >= DELAY.toNanos() / 1000);
            slow = false;
        }
    }

    @Test
    void aLargeSyncDoesNotHideTheDelayOfAProbe() {
        DiskLatency latency = new DiskLatency();
        latency.probeEnded(System.nanoTime() - DELAY.toNanos());
        latency.ended(100 << 20, System.nanoTime() - DELAY.toNanos());

        DiskLatency.Sample sample = latency.take();
        assertEquals(1, sample.requests());
        assertTrue(sample.meanMicros() >= DELAY.toNanos() / 1000, sample::toString);
    }
}
