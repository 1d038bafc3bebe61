package io.ashlar.metadata.model.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.SnapshotKey;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The reasons why a replica keeps a point until an operator releases it. The point gets a hold on
 * its first snapshot, which keeps all its snapshots. The id of the hold follows from its reason, so
 * placing it can be repeated.
 */
public enum KeptPoint {
    /** The primary may have lost writes. Each such loss keeps one point. */
    LOST_WRITES("the last point before the primary was overridden or rolled back"),
    /** The primary cannot read some blocks. That lasts, so only the first point is kept. */
    LOST_BLOCKS("a point from before blocks of the primary became unreadable");

    private final String description;

    KeptPoint(String description) {
        this.description = description;
    }

    public HoldRow hold(SnapshotKey first, String group) {
        return new HoldRow(
                id(first), first, "replication group " + group + ", as " + description, 0);
    }

    private UUID id(SnapshotKey first) {
        String key =
                name()
                        + "/"
                        + first.volume().value()
                        + (this == LOST_WRITES ? "/" + first.snapshot().value() : "");
        return UUID.nameUUIDFromBytes(key.getBytes(UTF_8));
    }

    /** Whether a hold was placed for one of these reasons. */
    public static boolean isReasonFor(HoldRow hold) {
        return Stream.of(values()).anyMatch(reason -> reason.id(hold.snapshot()).equals(hold.id()));
    }
}
