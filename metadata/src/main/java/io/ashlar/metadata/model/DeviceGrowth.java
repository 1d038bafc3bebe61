package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;

/**
 * The recent rate at which clients fill a device.
 *
 * @param bytesPerDay the growth of its live data; 0 if that does not grow
 */
public record DeviceGrowth(DeviceId device, long bytesPerDay) {

    /** Returns the days until this much free space is used; infinite without growth. */
    public double daysUntilFull(long freeBytes) {
        return bytesPerDay == 0 ? Double.POSITIVE_INFINITY : (double) freeBytes / bytesPerDay;
    }
}
