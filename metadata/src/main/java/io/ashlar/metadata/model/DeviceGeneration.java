package io.ashlar.metadata.model;

/**
 * A version stamp on a device that changes each time its server starts. Both the device and the
 * mapping tables store it. This reveals a device that was restored from an image made before the
 * last start, because its stamp is older than the one in the tables (protocol.md, "Rolled-back
 * servers").
 *
 * @param number a counter that increases with every start; 0 for a device that only earlier
 *     versions have opened
 * @param token a random value, so that two copies of a device that start separately never have the
 *     same generation
 */
public record DeviceGeneration(long number, long token) {
    /** The generation of a device that only earlier versions have opened. */
    public static final DeviceGeneration NONE = new DeviceGeneration(0, 0);

    /** Whether this is the other generation, or a later one. */
    public boolean isAtLeast(DeviceGeneration other) {
        return number > other.number || equals(other);
    }
}
