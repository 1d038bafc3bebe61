package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Hold;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.KeptPoint;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The one place that knows which snapshots are still needed, and which deletions that prevents. A
 * feature that reads a snapshot for a long time adds its hold in {@link #on}.
 */
public final class HoldRule {

    /** The maximum number of holds that processes have placed, and the maximum length of a list. */
    public static final int MAX_HOLDS = 10_000;

    /** The reasons to delete a snapshot. */
    public enum Deletion {
        /** A user has asked for it. */
        REQUESTED,
        /** Its schedule has enough newer snapshots. */
        RETENTION,
        /** A device is nearly full. */
        SPACE
    }

    private final TablesView tables;
    private final OptionalLong nowMillis;
    private @Nullable List<HoldRow> placed;

    private HoldRule(TablesView tables, OptionalLong nowMillis) {
        this.tables = tables;
        this.nowMillis = nowMillis;
    }

    /** Returns the holds at this time. The result is valid until the tables change. */
    public static HoldRule at(TablesView tables, long nowMillis) {
        return new HoldRule(tables, OptionalLong.of(nowMillis));
    }

    /**
     * Like {@link #at}, but no process counts as running. That matters only to a requested
     * deletion.
     */
    public static HoldRule withoutClock(TablesView tables) {
        return new HoldRule(tables, OptionalLong.empty());
    }

    /** Returns the holds that prevent this deletion of a snapshot. */
    public List<Hold> preventing(SnapshotRow snapshot, Deletion deletion) {
        return on(snapshot).stream().filter(hold -> prevents(hold, deletion)).toList();
    }

    public boolean allows(SnapshotRow snapshot, Deletion deletion) {
        return preventing(snapshot, deletion).isEmpty();
    }

    /** Whether anything but its replication group keeps a snapshot from expiring. */
    public boolean neededBeyondReplication(SnapshotRow snapshot) {
        return preventing(snapshot, Deletion.RETENTION).stream()
                .anyMatch(hold -> hold.kind() != Hold.Kind.REPLICATION);
    }

    private static boolean prevents(Hold hold, Deletion deletion) {
        return switch (hold.kind()) {
            case REWRITE, REPLICATION -> true;
            case PROCESS -> hold.active() || deletion != Deletion.REQUESTED;
            // A user can end these by deleting the volume, or the published snapshot.
            case BACKUP_SCHEDULE, PUBLICATION -> deletion != Deletion.REQUESTED;
            // The clones keep the data, so the deletion would free no space.
            case CLONE -> deletion == Deletion.SPACE;
        };
    }

    /** Lists the holds on the snapshots of one volume, or of all. */
    public List<Hold> list(Optional<VolumeId> volume) {
        return volume
                .map(id -> Views.snapshots(tables, id))
                .orElseGet(() -> tables.snapshots().rows())
                .stream()
                .flatMap(snapshot -> on(snapshot).stream())
                .limit(MAX_HOLDS)
                .toList();
    }

    private List<HoldRow> placed() {
        if (placed == null) {
            placed = tables.holds().rows();
        }
        return placed;
    }

    private List<Hold> on(SnapshotRow snapshot) {
        String name = Views.name(tables, snapshot.volume()) + "@" + snapshot.name();
        List<Hold> holds = new ArrayList<>();
        tables.rewrites()
                .get(snapshot.volume())
                .filter(row -> needs(row, snapshot))
                .ifPresent(row ->
                        holds.add(
                                new Hold(
                                        name,
                                        Hold.Kind.REWRITE,
                                        "",
                                        "the " + row.source().description(),
                                        nowMillis.stream().anyMatch(row::running))));
        ReplicationRule.holding(tables, snapshot)
                .ifPresent(row ->
                        holds.add(
                                new Hold(
                                        name,
                                        Hold.Kind.REPLICATION,
                                        "",
                                        "replication group " + row.name(),
                                        true)));
        // After a promotion, no group holds the other snapshots of a kept point. Events are applied
        // without a clock, and must have the same result on older peers.
        boolean wholePoint =
                nowMillis.isPresent() && ReplicationRule.holding(tables, snapshot).isEmpty();
        for (HoldRow row : placed()) {
            if (row.snapshot().equals(snapshot.key())
                    || (wholePoint && KeptPoint.covers(row, snapshot))) {
                holds.add(
                        new Hold(
                                name,
                                Hold.Kind.PROCESS,
                                row.id().toString(),
                                row.owner(),
                                nowMillis.stream()
                                        .anyMatch(now ->
                                                row.active(now) || KeptPoint.isReasonFor(row))));
            }
        }
        if (!snapshot.deleted() && JobRule.owns(tables, snapshot)) {
            holds.add(
                    new Hold(
                            name,
                            Hold.Kind.BACKUP_SCHEDULE,
                            "",
                            "backup schedule " + snapshot.schedule(),
                            true));
        }
        if (!snapshot.deleted()) {
            snapshot.publications()
                    .rows()
                    .forEach(row ->
                            holds.add(new Hold(name, Hold.Kind.PUBLICATION, "", row.node(), true)));
        }
        if (snapshot.heirs() > 0) {
            holds.add(new Hold(name, Hold.Kind.CLONE, "", "its clones", true));
        }
        return holds;
    }

    private static boolean needs(RewriteRow row, SnapshotRow snapshot) {
        boolean previous =
                row.progress().mixed()
                        && row.progress().undo() == RewriteProgress.Undo.SNAPSHOT
                        && snapshot.name().equals(row.previous());
        return !snapshot.deleted()
                && (previous || RewriteSource.ofSnapshot(snapshot).equals(row.source()));
    }

    /**
     * Returns the refusal of a deletion that this hold prevents. It is {@code HELD} if it ends once
     * the owner's heartbeats stop.
     */
    public static Answer.Rejected refusal(Hold hold) {
        String remedy =
                switch (hold.kind()) {
                    case REWRITE -> "finish or undo that first, see 'ashlar rewrite list'";
                    case REPLICATION -> "keep fewer points with 'ashlar replication set'";
                    case PROCESS, BACKUP_SCHEDULE, PUBLICATION, CLONE ->
                            "wait until that ends, or see 'ashlar hold list'";
                };
        return new Answer.Rejected(
                hold.kind() == Hold.Kind.PROCESS && hold.active()
                        ? ErrorCode.HELD
                        : ErrorCode.IN_USE,
                "snapshot '%s' is held by %s: %s".formatted(hold.snapshot(), hold.owner(), remedy));
    }
}
