package io.ashlar.ops.volume;

import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.store.ExtentBytes;
import io.ashlar.ops.backup.store.SnapshotCopy;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.backup.store.StoredBytes;
import java.util.List;
import java.util.Optional;

/** The new content of a rewrite: a snapshot, a backup or an image. */
public interface RewriteContent {

    /** What earlier attempts have left in the volume. */
    enum Start {
        /** The volume has its previous content. */
        UNCHANGED,
        /** Attempts with this content, or to undo it, may have written. */
        RESUMED,
        /** Any block may have changed. */
        REPLACED
    }

    RewriteSource source();

    /** Reads all of the content, to find damage before a volume with data is changed. */
    void check();

    /**
     * Returns the space in which the rewrite can be finished and undone, before compression. It
     * reads no data.
     *
     * @param previous the snapshot of the previous content, if there is one
     */
    ExtentBytes space(VolumeRow volume, Optional<SnapshotSource> previous);

    /**
     * Like {@link #space}, but reads the data to count its {@link StoredBytes}. It may take as long
     * as the rewrite. Empty if that cannot give a lower figure.
     */
    Optional<ExtentBytes> exactSpace(VolumeRow volume, Optional<SnapshotSource> previous);

    /** Writes the content, and returns the number of bytes to report. */
    long write(RewriteTarget target, Optional<SnapshotSource> previous, Start start);

    /** Returns the ranges that the last write could not read, or that its source lacked. */
    default List<MissingData.Range> skipped() {
        return List.of();
    }

    /** Returns the space that writing the previous content back takes, below an offset. */
    static ExtentBytes spaceToUndo(VolumeRow volume, Optional<SnapshotSource> previous, long end) {
        return previous.map(snapshot ->
                        ExtentBytes.ofData(volume, SnapshotCopy.allocated(snapshot, end)))
                .orElseGet(() -> new ExtentBytes(volume));
    }

    /** Like {@link #spaceToUndo}, after compression. */
    static ExtentBytes exactSpaceToUndo(
            VolumeRow volume, Optional<SnapshotSource> previous, long end) {
        return previous.filter(_ -> StoredBytes.compresses(volume))
                .map(snapshot ->
                        StoredBytes.atMost(volume)
                                .read(snapshot::open, SnapshotCopy.allocated(snapshot, end)))
                .orElseGet(() -> spaceToUndo(volume, previous, end));
    }
}
