package io.ashlar.metadata.model;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import java.util.Comparator;

/** The key of the snapshots table. It sorts by volume, and then from oldest to newest. */
public record SnapshotKey(VolumeId volume, SnapshotId snapshot) implements Comparable<SnapshotKey> {

    private static final Comparator<SnapshotKey> ORDER =
            Comparator.comparing(SnapshotKey::volume).thenComparing(SnapshotKey::snapshot);

    /** Returns the lowest key for a volume. */
    public static SnapshotKey first(VolumeId volume) {
        return new SnapshotKey(volume, new SnapshotId(1));
    }

    /** Returns the highest key for a volume. */
    public static SnapshotKey last(VolumeId volume) {
        return new SnapshotKey(volume, new SnapshotId(Long.MAX_VALUE));
    }

    /** Returns the key that immediately follows this one. */
    public SnapshotKey next() {
        return new SnapshotKey(volume, new SnapshotId(snapshot.value() + 1));
    }

    @Override
    public int compareTo(SnapshotKey other) {
        return ORDER.compare(this, other);
    }
}
