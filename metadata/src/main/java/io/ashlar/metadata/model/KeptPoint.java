package io.ashlar.metadata.model;

import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The reasons why a replica keeps a point until an operator releases it. Each of its snapshots gets
 * a hold. The id of a hold follows from its reason, so placing it can be repeated.
 */
public enum KeptPoint {
    /** The primary may have lost writes. Each such loss keeps one point. */
    LOST_WRITES(0, "the last point before the primary was overridden or rolled back"),
    /** The primary cannot read some blocks. That lasts, so only the first point is kept. */
    LOST_BLOCKS(1, "a point from before blocks of the primary became unreadable");

    /** Has the UUID version 8, so no random id begins with it. */
    private static final long FIRST_PREFIX = 0x6b657074_0000_8000L;

    private final long prefix;
    private final String description;

    KeptPoint(int number, String description) {
        this.prefix = FIRST_PREFIX + number;
        this.description = description;
    }

    public HoldRow hold(SnapshotKey key, String group) {
        UUID id = new UUID(prefix, key.snapshot().value());
        return new HoldRow(id, key, "replication group " + group + ", as " + description, 0);
    }

    /** Returns the reason for a hold, if it keeps a point. */
    public static Optional<KeptPoint> of(UUID hold) {
        return Stream.of(values())
                .filter(reason -> reason.prefix == hold.getMostSignificantBits())
                .findAny();
    }

    /**
     * Returns a key that two holds share if they keep the same point for the same reason.
     *
     * @param snapshot the held snapshot, as {@code VOLUME@NAME}
     */
    public static String keyOf(UUID hold, String snapshot) {
        String point = snapshot.substring(snapshot.lastIndexOf('@'));
        return of(hold).map(reason -> reason + point).orElseGet(hold::toString);
    }

    /** Whether a hold was placed for one of these reasons. */
    public static boolean isReasonFor(HoldRow hold) {
        return of(hold.id()).isPresent();
    }
}
