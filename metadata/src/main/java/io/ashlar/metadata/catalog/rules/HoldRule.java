package io.ashlar.metadata.catalog.rules;

import static java.util.stream.Collectors.groupingBy;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Hold;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.KeptPoint;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    private @Nullable Map<SnapshotKey, List<HoldRow>> placed;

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

    /** Lists the holds of one volume, or of all. A truncated list keeps those that have an id. */
    public List<Hold> list(Optional<VolumeId> volume) {
        List<SnapshotRow> snapshots =
                volume.map(id -> Views.snapshots(tables, id))
                        .orElseGet(() -> Views.findSnapshots(tables, row -> !on(row).isEmpty()));
        int room = MAX_HOLDS - snapshots.stream().mapToInt(row -> placedOn(row).size()).sum();
        List<Hold> listed = new ArrayList<>();
        for (SnapshotRow snapshot : snapshots) {
            if (room > 0 || !placedOn(snapshot).isEmpty()) {
                for (Hold hold : on(snapshot)) {
                    if (hold.kind() == Hold.Kind.PROCESS || room-- > 0) {
                        listed.add(hold);
                    }
                }
            }
        }
        return listed;
    }

    private List<HoldRow> placedOn(SnapshotRow snapshot) {
        if (placed == null) {
            placed =
                    tables.table(Schema.HOLDS).rows().stream()
                            .collect(groupingBy(HoldRow::snapshot));
        }
        return placed.getOrDefault(snapshot.key(), List.of());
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
        for (HoldRow row : placedOn(snapshot)) {
            boolean active =
                    nowMillis.stream()
                            .anyMatch(now -> row.active(now) || KeptPoint.isReasonFor(row));
            holds.add(new Hold(name, Hold.Kind.PROCESS, row.id().toString(), row.owner(), active));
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
        if (snapshot.references() > 0) {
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
