package io.ashlar.ops.backup.store;

import io.ashlar.common.id.ClusterId;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The snapshot that a backup reads from. This is an interface so that tests can supply a snapshot
 * without running a cluster.
 */
interface BackupSource {
    /** Reads the snapshot's bytes. Thread-safe. */
    interface Reader extends AutoCloseable {
        byte[] read(long offset, int length);

        @Override
        void close();
    }

    ClusterId cluster();

    /** The volume's name. */
    String volume();

    boolean encrypted();

    /** The volume's logical block size. */
    int blockBytes();

    /** The volume's labels. */
    default Map<String, String> labels() {
        return Map.of();
    }

    default BackupDetails details() {
        return BackupDetails.NONE;
    }

    /** The volume's other settings. */
    default Optional<SavedVolume> settings() {
        return Optional.empty();
    }

    SnapshotRow snapshot();

    /** Reports, in order, the ranges that have data. All other bytes are zeros. */
    void data(long from, long end, Consumer<SnapshotSource.Changed> use);

    /**
     * Reports the ranges that have changed since an earlier snapshot; see {@link
     * SnapshotSource#changes}.
     */
    void changes(SnapshotMark since, long earlierBytes, Consumer<SnapshotSource.Changed> use);

    Reader open();

    default Root.Identity identity() {
        return new Root.Identity(cluster().toString(), snapshot().volume().value());
    }
}
