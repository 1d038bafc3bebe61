package io.ashlar.metadata.model;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import java.util.Comparator;
import java.util.Optional;

/**
 * The key of the index of publications by NVMe host. It sorts by host first.
 *
 * @param host the host's NQN
 * @param snapshot the published snapshot; empty if the volume itself is published
 */
public record HostSubsystem(String host, VolumeId volume, Optional<SnapshotId> snapshot)
        implements Comparable<HostSubsystem> {

    private static final Comparator<HostSubsystem> ORDER =
            Comparator.comparing(HostSubsystem::host)
                    .thenComparing(HostSubsystem::volume)
                    .thenComparingLong(HostSubsystem::snapshotNumber);

    /** Returns the lowest key for a host. */
    public static HostSubsystem first(String host) {
        return new HostSubsystem(host, new VolumeId(1), Optional.empty());
    }

    /** Returns the highest key for a host. */
    public static HostSubsystem last(String host) {
        return new HostSubsystem(host, new VolumeId(Long.MAX_VALUE), Optional.empty());
    }

    /** Returns the snapshot's id, or 0 for the volume itself. */
    public long snapshotNumber() {
        return snapshot.map(SnapshotId::value).orElse(0L);
    }

    @Override
    public int compareTo(HostSubsystem other) {
        return ORDER.compare(this, other);
    }
}
