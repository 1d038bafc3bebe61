package io.ashlar.metadata.model;

import java.time.Duration;
import java.util.UUID;

/**
 * The hold of a process on a snapshot that it has taken only for itself. The leader deletes such a
 * snapshot if the process dies. The id of the hold marks it.
 */
public final class TemporaryHold {

    /** The time without a heartbeat after which the snapshot is deleted. */
    public static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Has the UUID version 8, so no random id begins with it. */
    private static final long PREFIX = 0x74656d70_0000_8000L;

    private TemporaryHold() {}

    public static UUID id(SnapshotKey snapshot) {
        return new UUID(PREFIX, snapshot.snapshot().value());
    }

    /** Whether a hold is of this kind, and has timed out at this time, in ms since 1970. */
    public static boolean isAbandoned(HoldRow hold, long nowMillis) {
        return hold.id().equals(id(hold.snapshot()))
                && nowMillis - hold.updatedAtMillis() >= TIMEOUT.toMillis();
    }
}
