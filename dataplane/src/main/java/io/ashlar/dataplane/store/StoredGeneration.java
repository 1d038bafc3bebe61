package io.ashlar.dataplane.store;

import io.ashlar.metadata.model.DeviceGeneration;

/**
 * A device's record of its server's starts. It detects that the device was restored from an older
 * image (protocol.md, "Rolled-back servers"). It is stored before the server registers, so the
 * mapping tables hold {@code own}, or {@code base} if the registration did not arrive.
 *
 * @param base the generation in the mapping tables at the last start
 * @param own the generation that the last start registered, or tried to register
 * @param rolledBack whether a rollback was detected that is not yet in the mapping tables
 */
public record StoredGeneration(DeviceGeneration base, DeviceGeneration own, boolean rolledBack) {
    /** The value for a new device, or one that only earlier versions have opened. */
    public static final StoredGeneration NONE =
            new StoredGeneration(DeviceGeneration.NONE, DeviceGeneration.NONE, false);

    /**
     * Returns the value to store when the server starts.
     *
     * @param registered the device's generation in the mapping tables
     * @param token a random number
     */
    public StoredGeneration next(DeviceGeneration registered, long token) {
        boolean ours = registered.token() == own.token() && registered.number() <= own.number();
        // Tables that were imported or rebuilt may have an earlier generation than the device.
        boolean current = ours || base.isAtLeast(registered);
        // The registration of the last start may still be in flight. With the same token, the next
        // start recognizes it.
        boolean inFlight = current && own.number() > registered.number();
        DeviceGeneration next =
                new DeviceGeneration(
                        Math.max(own.number(), registered.number()) + 1,
                        inFlight ? own.token() : token);
        return new StoredGeneration(registered, next, rolledBack || !current);
    }

    /** Returns the value to store once the mapping tables have recorded the rollback. */
    public StoredGeneration reported() {
        return new StoredGeneration(base, own, false);
    }
}
