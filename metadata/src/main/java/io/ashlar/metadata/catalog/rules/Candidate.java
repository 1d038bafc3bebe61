package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.Usage;

/**
 * A device that can take new mirrors, as one {@link Placement} sees it.
 *
 * @param fill its fill, including the estimated size of the copies that it has yet to receive
 * @param full whether it has no free space now
 * @param usage the space allocated on it, including the mirrors chosen so far
 * @param copies the number of its mirrors that are being copied to it
 */
record Candidate(
        DeviceRow device, String zone, DeviceFill fill, boolean full, Usage usage, int copies) {

    /** The most that allocated space adds to a score. Written data always weighs more. */
    private static final double MAX_ALLOCATION_WEIGHT = 0.5;

    /** The groups in which devices are considered, in order. */
    enum Tier {
        NORMAL,
        /** Slow, on an impaired server, or nearly full. */
        AVOIDED,
        FULL
    }

    Tier tier() {
        if (full) {
            return Tier.FULL;
        }
        return device.slow() || fill.fraction() > DeviceFill.HIGH ? Tier.AVOIDED : Tier.NORMAL;
    }

    /**
     * Returns the rank of the device for a mirror of this size; lower is better. It is the used
     * fraction, rounded down to whole percent, plus a term that grows with the allocated fraction.
     * Equally full devices are therefore allocated in proportion to their capacity.
     */
    double score(long bytes) {
        double allocated = (double) (usage.bytes() + bytes) / device.capacityBytes();
        return Math.floor(fill.fraction() * 100) / 100
                + MAX_ALLOCATION_WEIGHT * allocated / (1 + allocated);
    }

    long unallocatedBytes() {
        return device.capacityBytes() - usage.bytes();
    }

    boolean fits(long bytes) {
        return Placement.fits(device, usage.bytes() + bytes);
    }

    /** Returns the device with one more mirror of this size. */
    Candidate withMirror(long bytes) {
        return new Candidate(device, zone, fill, full, usage.plus(bytes), copies);
    }

    /** Returns the device with one more incoming copy, which will write about this much. */
    Candidate withCopy(long writtenBytes) {
        return new Candidate(device, zone, fill.plus(writtenBytes), full, usage, copies + 1);
    }
}
