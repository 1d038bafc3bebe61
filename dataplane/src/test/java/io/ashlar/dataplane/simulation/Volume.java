package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import java.util.List;

/**
 * A simulated volume. Units are numbered across all volumes, so a unit's number identifies its
 * volume.
 *
 * @param number its index, from 0
 * @param id its id in the metadata
 * @param name its export name
 * @param firstUnit the number of its first unit
 * @param units the number of its units
 * @param extents its extents, in order
 */
record Volume(
        int number, VolumeId id, String name, int firstUnit, int units, List<ExtentId> extents) {

    /** Avoids hashing the extents, because volumes are looked up on every request. */
    @Override
    public int hashCode() {
        return number;
    }

    long bytes() {
        return (long) units * Content.UNIT;
    }

    /** Where a unit begins in the volume. */
    long offset(int unit) {
        return (long) (unit - firstUnit) * Content.UNIT;
    }

    /** The unit that begins at an offset. */
    int unit(long offset) {
        return firstUnit + (int) (offset / Content.UNIT);
    }
}
