package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.DeviceId;
import java.util.HashMap;
import java.util.Map;

/**
 * How full a device really is. The store's own overhead counts neither as used nor as free, so the
 * sum of both is less than the device's capacity.
 */
public record DeviceFill(long usedBytes, long freeBytes) {

    /** Above this fraction, a device gets a new mirror only if no other device qualifies. */
    public static final double HIGH = 0.85;

    /** A device with less than 1 % free counts as full, unless this much is still free. */
    private static final long MIN_FREE_BYTES = 256L << 20;

    /** Returns the fill of each reported device. */
    public static Map<DeviceId, DeviceFill> of(LeaderView leader) {
        Map<DeviceId, DeviceFill> fills = new HashMap<>();
        leader.spaces()
                .forEach((id, space) ->
                        fills.put(id, new DeviceFill(space.usedBytes(), space.freeBytes())));
        return fills;
    }

    /** Returns the used fraction, from 0 to 1. */
    public double fraction() {
        return freeBytes <= 0 ? 1 : (double) usedBytes / (usedBytes + freeBytes);
    }

    /** Returns the fill after more bytes have been stored. */
    public DeviceFill plus(long bytes) {
        return new DeviceFill(usedBytes + bytes, freeBytes - bytes);
    }

    /** Whether the device has practically no free space. */
    public boolean full() {
        return fraction() > 0.99 && freeBytes < MIN_FREE_BYTES;
    }
}
