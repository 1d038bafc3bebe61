package io.ashlar.metadata.model;

/**
 * Identifies one start of a server with a device. Both the device and the tables store it, so an
 * image of the device from before that start is detected (protocol.md, "Rolled-back servers").
 *
 * @param number increases with every start; 0 for a device that only earlier versions have opened
 * @param token a random value, so that two copies of a device never have the same generation
 */
public record DeviceGeneration(long number, long token) {
    /** The generation of a device that only earlier versions have opened. */
    public static final DeviceGeneration NONE = new DeviceGeneration(0, 0);

    /** Whether this is the other generation, or a later one. */
    public boolean isAtLeast(DeviceGeneration other) {
        return number > other.number || equals(other);
    }
}
