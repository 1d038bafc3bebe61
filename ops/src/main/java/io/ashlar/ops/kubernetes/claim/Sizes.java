package io.ashlar.ops.kubernetes.claim;

import csi.v1.Csi.CapacityRange;
import csi.v1.Csi.CreateVolumeRequest;
import io.ashlar.common.config.ByteSize;
import io.ashlar.grpc.CallFailure;
import io.ashlar.ops.machine.FreeCapacity;
import io.grpc.Status;

/** Chooses a volume size within a requested capacity range. */
public final class Sizes {

    private static final long MIB = 1L << 20;
    private static final long DEFAULT_SIZE = 1L << 30;
    private static final long MAX_SIZE = FreeCapacity.MAX_VOLUME_BYTES;

    /** The minimum for ext4 with a journal. */
    private static final long MIN_SIZE = 16 * MIB;

    /** The minimum that mkfs.xfs accepts. */
    private static final long MIN_XFS_SIZE = 300 * MIB;

    private Sizes() {}

    /** The size of a new volume that is no clone. */
    public static long of(CreateVolumeRequest request) {
        boolean xfs =
                request.getVolumeCapabilitiesList().stream()
                        .anyMatch(use -> use.getMount().getFsType().equals("xfs"));
        return of(request.getCapacityRange(), xfs ? MIN_XFS_SIZE : MIN_SIZE);
    }

    /**
     * The smallest whole number of MiB that is at least the required size and {@code least}.
     *
     * @throws CallFailure {@code OUT_OF_RANGE} if that exceeds the range's limit or the maximum
     *     volume size
     */
    public static long of(CapacityRange range, long least) {
        if (range.getRequiredBytes() < 0 || range.getLimitBytes() < 0) {
            throw outOfRange("the size must not be negative");
        }
        long wanted = range.getRequiredBytes();
        if (wanted == 0) {
            wanted =
                    range.getLimitBytes() == 0
                            ? DEFAULT_SIZE
                            : Math.min(DEFAULT_SIZE, range.getLimitBytes() / MIB * MIB);
        }
        wanted = Math.max(wanted, least);
        if (wanted > MAX_SIZE) {
            throw outOfRange("the maximum size of a volume is " + new ByteSize(MAX_SIZE));
        }
        long size = (wanted + MIB - 1) / MIB * MIB;
        if (range.getLimitBytes() > 0 && size > range.getLimitBytes()) {
            throw outOfRange(
                    "the volume needs %s, which exceeds the limit of %d bytes"
                            .formatted(new ByteSize(size), range.getLimitBytes()));
        }
        return size;
    }

    /** Whether the size is within the range. */
    public static boolean fit(CapacityRange range, long size) {
        return size >= range.getRequiredBytes()
                && (range.getLimitBytes() == 0 || size <= range.getLimitBytes());
    }

    private static CallFailure outOfRange(String message) {
        return new CallFailure(Status.OUT_OF_RANGE, message);
    }
}
