package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.attach.BulkClient;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A small volume with a scheduled snapshot and a mirror on every server. It is written until it is
 * closed.
 */
final class Neighbour implements AutoCloseable {
    private static final int BYTES = 64 << 10;
    private static final long INTERVAL_MILLIS = 200;

    private final LocalCluster cluster;
    private final BulkClient client;
    private final String snapshot;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger writes = new AtomicInteger();
    private final Future<?> writing;

    Neighbour(LocalCluster cluster, List<String> servers) {
        this.cluster = cluster;
        // Otherwise no shortage could cost the snapshot.
        cluster.ashlar("settings", "--delete-snapshots-for-space", "on");
        cluster.ashlar(
                "volume", "create", "neighbour", "--size=1MiB", "--mirrors=" + servers.size());
        client = BulkClient.attach(cluster.export(servers, "neighbour"), List.of());
        write();
        cluster.ashlar("snapshot", "schedule", "neighbour", "--every=1d", "--keep=7");
        snapshot =
                Await.until(
                                "the neighbour has a snapshot",
                                FilledCluster.LIMIT,
                                this::snapshots,
                                names -> !names.isEmpty())
                        .getFirst();
        writing =
                thread.scheduleWithFixedDelay(
                        this::write, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void write() {
        byte[] data = new byte[BYTES];
        new SplittableRandom(writes.get()).nextBytes(data);
        client.write(0, data, 0, BYTES);
        client.flush();
        writes.incrementAndGet();
    }

    private List<String> snapshots() {
        return cluster.metadata().volume("neighbour").namedSnapshots().stream()
                .filter(SnapshotRow::taken)
                .map(SnapshotRow::name)
                .toList();
    }

    /**
     * Asserts that no write has failed, that a further one succeeds, and that the snapshot exists.
     */
    void assertUnharmed() {
        int before = writes.get();
        Await.until(
                "the neighbour writes",
                FilledCluster.LIMIT,
                writes::get,
                now -> now > before || writing.isDone());
        if (writing.isDone()) {
            Throwable cause = writing.exceptionNow();
            throw new AssertionError("a write of the neighbour failed: " + cause, cause);
        }
        assertTrue(snapshots().contains(snapshot), "the neighbour has lost its snapshot");
    }

    @Override
    public void close() {
        thread.close();
        client.close();
    }
}
