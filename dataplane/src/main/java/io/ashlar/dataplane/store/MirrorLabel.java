package io.ashlar.dataplane.store;

import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import java.util.Optional;

/**
 * The metadata that a device stores with each mirror. The mapping tables can be rebuilt from these
 * labels alone.
 *
 * @param cluster the cluster that owns the mirror
 * @param volume the volume that the extent belongs to
 * @param volumeName the volume's name at the last activation
 * @param volumeBytes the volume's size at the last activation
 * @param extent the extent that the mirror is a replica of
 * @param extentIndex the extent's index in the volume
 * @param extentBlocks the extent's size in blocks
 * @param key the wrapped key of an encrypted volume, as of the last activation
 * @param lineage the parent of a clone; empty if only versions that did not record it have labelled
 *     the mirror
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

    /** Creates a label with an unknown lineage. */
    public MirrorLabel(
            ClusterId cluster,
            VolumeId volume,
            String volumeName,
            long volumeBytes,
            ExtentId extent,
            int extentIndex,
            long extentBlocks,
            Optional<WrappedKey> key) {
        this(
                cluster,
                volume,
                volumeName,
                volumeBytes,
                extent,
                extentIndex,
                extentBlocks,
                key,
                Optional.empty());
    }

    /** Creates a label for an unencrypted volume. */
    public MirrorLabel(
            ClusterId cluster,
            VolumeId volume,
            String volumeName,
            long volumeBytes,
            ExtentId extent,
            int extentIndex,
            long extentBlocks) {
        this(
                cluster,
                volume,
                volumeName,
                volumeBytes,
                extent,
                extentIndex,
                extentBlocks,
                Optional.empty());
    }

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
