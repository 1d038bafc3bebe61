package io.ashlar.dataplane.store;

import io.ashlar.metadata.model.DeviceGeneration;

/**
 * What a device remembers of its server's starts, to recognize that it is an older image of itself
 * (protocol.md, "Rolled-back servers"). It is stored before the server registers, so the tables
 * have either {@code own} or, if that registration did not arrive, {@code base}.
 *
 * @param base the generation that the tables had at the last start
 * @param own the generation that the last start registered, or tried to
 * @param rolledBack whether a rollback was found that the tables do not know of yet
 */
public record StoredGeneration(DeviceGeneration base, DeviceGeneration own, boolean rolledBack) {
    /** Of a new device, or one that only earlier versions have opened. */
    public static final StoredGeneration NONE =
            new StoredGeneration(DeviceGeneration.NONE, DeviceGeneration.NONE, false);

    /**
     * What to store at a start.
     *
     * @param registered the device's generation in the tables
     * @param token random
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

    /** After the tables have recorded the rollback. */
    public StoredGeneration reported() {
        return new StoredGeneration(base, own, false);
    }
}
