package io.ashlar.metadata.model;

import java.util.List;
import java.util.Optional;

/**
 * The space of the online devices of one class.
 *
 * @param name the class; empty for the devices without one
 * @param devicesUnknown the devices without a current report, which {@code bytes} omits
 * @param provisionedBytes the size to which the mirrors on the devices can grow, without snapshots
 * @param bytes empty if no device has a current report
 * @param shortages who has taken the space of the devices that are shortest of it, for display
 */
public record ClassUsage(
        String name,
        int devices,
        int devicesUnknown,
        long provisionedBytes,
        Optional<Bytes> bytes,
        List<String> shortages) {

    /** The space that holds data, and the space that can take more. */
    public record Bytes(long used, long free) {
        /** Returns the part of the capacity that can hold data. */
        public long usable() {
            return used + free;
        }
    }
}
