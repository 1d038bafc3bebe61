package io.ashlar.metadata.model;

import io.ashlar.common.api.Internal;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The reasons why a replica keeps a point until an operator releases it. The point gets a hold on
 * its first snapshot, which keeps all its snapshots. The id of the hold follows from its reason, so
 * placing it can be repeated.
 */
@Internal
public enum KeptPoint {
    /** The primary may have lost writes. Each such loss keeps one point. */
    LOST_WRITES("the last point before the primary was overridden or rolled back"),
    /** The primary cannot read some blocks. That lasts, so only the first point is kept. */
    LOST_BLOCKS("a point from before blocks of the primary became unreadable");

    /** Has the UUID version 8, so no random id begins with it. */
    private static final long ID_PREFIX = 0x6b657074_0000_8000L;

    private final String description;

    KeptPoint(String description) {
        this.description = description;
    }

    public HoldRow hold(SnapshotKey first, String group) {
        return new HoldRow(
                id(first), first, "replication group " + group + ", as " + description, 0);
    }

    private UUID id(SnapshotKey first) {
        return this == LOST_WRITES
                ? new UUID(ID_PREFIX, first.snapshot().value())
                : new UUID(ID_PREFIX + 1, first.volume().value());
    }

    /** Whether a hold keeps a point, and this snapshot belongs to that point. */
    public static boolean covers(HoldRow hold, SnapshotRow snapshot) {
        long first = hold.snapshot().snapshot().value();
        ReplicationPoint point = new ReplicationPoint(first, ReplicationPoint.Kind.RECEIVED, 0);
        return point.name().equals(snapshot.name())
                && isReasonFor(hold)
                && ReplicationPoint.isNamedAsPoint(snapshot.id(), snapshot.name());
    }

    /** Whether a hold was placed for one of these reasons. */
    public static boolean isReasonFor(HoldRow hold) {
        return Stream.of(values()).anyMatch(reason -> reason.id(hold.snapshot()).equals(hold.id()));
    }
}
