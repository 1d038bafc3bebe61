package io.ashlar.ops.replication;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.snapshot.VolumeExports;
import java.io.Writer;
import java.time.Duration;
import java.util.List;

/** Reads and writes this cluster's replicated volumes through NBD. Thread-safe. */
final class NbdVolumes implements ReplicaVolumes {

    /**
     * A step starts pieces for this long. Its end leaves the link idle for a round trip and a
     * flush.
     */
    private static final Duration STEP_TIME = Duration.ofSeconds(5);

    private final ClusterAccess cluster;
    private final VolumeExports exports;
    private final OpenPoints points = new OpenPoints();

    /** Bounds the memory of all groups that share this instance. */
    private final TransferWindow window = new TransferWindow(System::nanoTime);

    NbdVolumes(ClusterAccess cluster) {
        this.cluster = cluster;

        this.exports = new VolumeExports(cluster);
    }

    @Override
    public PointReader reader(VolumeId volume, SnapshotId snapshot) {
        SnapshotKey key = new SnapshotKey(volume, snapshot);
        return points.reader(key, () -> key, _ -> NbdSnapshot.open(cluster, key));
    }

    @Override
    public Writer writer(VolumeId volume, long publication) {
        VolumeRow row = cluster.volume(volume).volume();
        BulkClient client =
                exports.attach(
                        exports.export(row, new PublishedName(row.name(), publication).toString()),
                        volume);
        if (client.bytes() < row.sizeBytes()) {
            client.close();
            throw new StorageException(
                    ErrorCode.FENCED,
                    "volume '" + row.name() + "' is not served with its new size yet");
        }
        return new Attached(client);
    }

    /** Its I/O errors pass, so they must not look like those of an unreadable point. */
    private record Attached(BulkClient client) implements Writer {
        @Override
        public void write(long offset, byte[] data, int from, int count) {
            run(() -> client.write(offset, data, from, count));
        }

        @Override
        public void zero(long offset, long length) {
            run(() -> client.zero(offset, length));
        }

        @Override
        public void flush() {
            run(client::flush);
        }

        private static void run(Runnable request) {
            try {
                request.run();
            } catch (StorageException e) {
                throw new StorageException(
                        e.code() == ErrorCode.IO ? ErrorCode.UNAVAILABLE : e.code(),
                        "cannot write the replica: " + e.getMessage(),
                        e);
            }
        }

        @Override
        public void close() {
            client.close();
        }
    }

    @Override
    public int runSome(List<PieceCopy> copies) {
        return window.run(copies, STEP_TIME);
    }
}
