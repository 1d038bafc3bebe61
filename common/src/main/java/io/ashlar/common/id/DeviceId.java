package io.ashlar.common.id;

import java.util.UUID;

/**
 * Identifies a device. It is chosen when the device is formatted, so a replacement has a new id.
 *
 * @param value a random UUID
 */
public record DeviceId(UUID value) implements Comparable<DeviceId> {

    @Override
    public int compareTo(DeviceId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
