package io.ashlar.ops.backup;

import io.ashlar.common.id.ClusterId;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.function.Consumer;

/** The snapshot that a backup saves. Tests have one without a cluster. */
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

    SnapshotRow snapshot();

    /** The ranges that have data, in order; the rest is zeros. */
    void data(long from, long end, Consumer<SnapshotSource.Changed> use);

    /** As {@link SnapshotSource#changes(SnapshotMark, long, Consumer)}. */
    void changes(SnapshotMark since, long earlierBytes, Consumer<SnapshotSource.Changed> use);

    Reader open();

    default Root.Identity identity() {
        return new Root.Identity(cluster().toString(), snapshot().volume().value());
    }
}
