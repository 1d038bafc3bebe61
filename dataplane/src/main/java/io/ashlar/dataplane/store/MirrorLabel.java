package io.ashlar.dataplane.store;

import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import java.util.Optional;

/**
 * The metadata that a device stores with each mirror. If the metadata group's tables of volumes,
 * extents and mirrors are lost, they can be rebuilt from these labels alone. A coordinator
 * refreshes the label each time it takes over the extent.
 *
 * @param cluster the cluster that owns the mirror
 * @param volume the volume that the extent belongs to
 * @param volumeName the volume's name when the label was last refreshed
 * @param volumeBytes the volume's size when the label was last refreshed
 * @param extent the extent that the mirror is a replica of
 * @param extentIndex the extent's index in the volume
 * @param extentBlocks the extent's size in blocks
 * @param key the wrapped key of an encrypted volume when the label was last refreshed
 * @param lineage the parent snapshot, if the volume is a clone; empty if the label was written only
 *     by earlier releases, which did not record the lineage
 */
public record MirrorLabel(
        ClusterId cluster,
        VolumeId volume,
        String volumeName,
        long volumeBytes,
        ExtentId extent,
        int extentIndex,
        long extentBlocks,
        Optional<WrappedKey> key,
        Optional<Lineage> lineage) {

    /** Returns a copy with another key. */
    public MirrorLabel with(Optional<WrappedKey> other) {
        return new MirrorLabel(
                cluster,
                volume,
                volumeName,
                volumeBytes,
                extent,
                extentIndex,
                extentBlocks,
                other,
                lineage);
    }

    /** Returns a copy with another lineage. */
    public MirrorLabel withLineage(Optional<Lineage> other) {
        return new MirrorLabel(
                cluster,
                volume,
                volumeName,
                volumeBytes,
                extent,
                extentIndex,
                extentBlocks,
                key,
                other);
    }
}
