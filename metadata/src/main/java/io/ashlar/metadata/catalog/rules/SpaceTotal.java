package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.model.PrefixUsage;
import io.ashlar.metadata.model.StorageQuota;
import java.util.Optional;

/** Adds up the space of volumes, in the measures that quotas limit. Not thread-safe. */
public final class SpaceTotal {

    private long volumes;
    private long volumesUnknown;
    private long snapshots;
    private long provisioned;
    private long used;
    private long recoverable;
    private long reserved;
    private long snapshotData;
    private long unreportedData;
    private long unreportedStored;

    /** Adds a volume. */
    public void add(VolumeSpace volume) {
        long data = volume.snapshots().isEmpty() ? 0 : volume.data(false, _ -> true);
        volumes += volume.row().live() ? 1 : 0;
        recoverable += volume.row().recoverable() ? volume.used() : 0;
        volumesUnknown += volume.known() ? 0 : 1;
        snapshots += volume.snapshots().size();
        provisioned += volume.provisioned();
        used += volume.used();
        reserved += volume.provisioned() + data * volume.row().policy().mirrors();
        snapshotData += data;
        long unreported = volume.unreportedData();
        unreportedData += unreported;
        unreportedStored += unreported * volume.row().policy().mirrors();
    }

    /** Returns the totals as those of a prefix. */
    public PrefixUsage usage(String prefix, long storedLimit) {
        return new PrefixUsage(
                prefix,
                volumes,
                volumesUnknown,
                snapshots,
                provisioned,
                storedLimit,
                volumesUnknown == 0
                        ? Optional.of(
                                new PrefixUsage.Bytes(used, reserved, snapshotData, recoverable))
                        : Optional.empty());
    }

    /** Returns what counts against a quota, as far as it is known. */
    StorageQuota charged() {
        return new StorageQuota(reserved, snapshots, snapshotData);
    }

    /** Returns by how much {@link #charged} may be too low. */
    StorageQuota unreported() {
        return new StorageQuota(unreportedStored, 0, unreportedData);
    }
}
