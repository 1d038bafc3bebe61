package io.ashlar.metadata.model;

/**
 * Names one start of a server with a device. The device and the tables both store it, so an image
 * of the device from before that start is recognized (protocol.md, "Rolled-back servers").
 *
 * @param number grows with every start; 0 for a device that only earlier versions have opened
 * @param token random, so that two copies of a device never have the same generation
 */
public record DeviceGeneration(long number, long token) {
    /** Of a device that only earlier versions have opened. */
    public static final DeviceGeneration NONE = new DeviceGeneration(0, 0);

    /** Whether this is the other generation, or a later one. */
    public boolean isAtLeast(DeviceGeneration other) {
        return number > other.number || equals(other);
    }
}
