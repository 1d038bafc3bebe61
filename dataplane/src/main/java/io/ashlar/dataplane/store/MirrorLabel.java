package io.ashlar.dataplane.store;

import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import java.util.Optional;

/**
 * What a device keeps beside a mirror's blocks, so that the mapping tables can be rebuilt from
 * devices alone.
 *
 * @param cluster which cluster it belongs to
 * @param volume whose slice it is
 * @param volumeName at the time of the last activation
 * @param volumeBytes size of the volume at that time
 * @param extent what it is a copy of
 * @param extentIndex the extent's place in the volume
 * @param extentBlocks size of the extent
 * @param key by which the volume is encrypted, if it is, as it was wrapped at that time
 * @param lineage whether the volume is a clone; empty if only versions that did not record it have
 *     labelled the mirror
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

    /** Of a volume whose lineage is not known. */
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

    /** Of a volume that is not encrypted. */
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

    /** The same of an encrypted volume. */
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

    /** The same with another lineage. */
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
