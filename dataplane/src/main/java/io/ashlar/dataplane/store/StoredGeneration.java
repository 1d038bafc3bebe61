package io.ashlar.dataplane.store;

import io.ashlar.metadata.model.DeviceGeneration;

/**
 * A counter on a device, its generation, that reveals whether the device was restored from an older
 * image (protocol.md, "Rolled-back servers"). At each start, the server advances the generation,
 * stores it on the device, and then registers it with the metadata group. A restored device thus
 * has an older generation than the group.
 *
 * <p>The server may crash between storing and registering. So the device stores both the previous
 * generation ({@code base}) and the new one ({@code own}), and it is not considered restored if the
 * group has either of them.
 *
 * @param base the generation that the metadata group had at the last start
 * @param own the generation that the server registered, or tried to register, at the last start
 * @param rolledBack whether the server has detected that the device was restored, and the metadata
 *     group has not recorded that yet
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
