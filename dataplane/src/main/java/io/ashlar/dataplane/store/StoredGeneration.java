package io.ashlar.dataplane.store;

import io.ashlar.metadata.model.DeviceGeneration;

/**
 * The generation that a device stores, which advances each time its server starts. Comparing it
 * with the generation in the mapping tables reveals that the device was restored from an older
 * image (protocol.md, "Rolled-back servers"). The server stores this value before it registers. The
 * mapping tables therefore hold {@code own}, or still hold {@code base} if the registration never
 * reached them.
 *
 * @param base the generation that the mapping tables held at the last start
 * @param own the generation that the server registered, or tried to register, at the last start
 * @param rolledBack whether the server has detected a rollback that the mapping tables have not
 *     recorded yet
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
        // The registration sent at the last start may still be in flight, and may take effect
        // later. Reuse its token, so that the next start recognizes that registration as this
        // device's own.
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
