package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Hold;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks every event against the rewrites, replication groups, holds and delete protection, so that
 * no command needs a check of its own. The leader checks an event when it plans it. Every peer
 * checks it again when it applies it, because a rewrite or a hold may have begun in between.
 */
public final class Conflicts {

    private Conflicts() {}

    /** Returns the refusal of an event that is being planned, if it conflicts. */
    public static Optional<Answer.Rejected> whenPlanned(
            TablesView tables, Event event, long nowMillis) {
        return withDeletion(tables, event)
                .or(() -> inUse(tables, event))
                .or(() ->
                        holds(tables, event, HoldRule.at(tables, nowMillis))
                                .findFirst()
                                .map(HoldRule::refusal));
    }

    /**
     * Returns the reason why an event is stale, if it conflicts. Earlier versions must reach the
     * same result, so this counts only the rows that they cannot have. It has no clock, so a
     * process's hold does not prevent a requested deletion here.
     */
    public static Optional<Answer.Rejected> whenApplied(TablesView tables, Event event) {
        return withDeletion(tables, event)
                .or(() -> inUse(tables, event))
                .or(() ->
                        holds(tables, event, HoldRule.withoutClock(tables))
                                .filter(hold ->
                                        hold.kind() == Hold.Kind.REWRITE
                                                || hold.kind() == Hold.Kind.REPLICATION
                                                || hold.kind() == Hold.Kind.PROCESS)
                                .findFirst()
                                .map(HoldRule::refusal));
    }

    /**
     * Refuses an event that deletes a protected volume, or uses a snapshot that was deleted with
     * its volume.
     */
    private static Optional<Answer.Rejected> withDeletion(TablesView tables, Event event) {
        return switch (event) {
            case Event.VolumeDeleted e -> DeletionRule.protection(tables, e.volume());
            case Event.VolumeSoftDeleted e -> withDeletion(tables, e.deletion());
            case Event.ReplicationDeleted e when e.volumes() ->
                    tables.table(Schema.REPLICATIONS).get(e.name()).stream()
                            .flatMap(group -> group.volumes().stream())
                            .flatMap(id -> DeletionRule.protection(tables, id).stream())
                            .findFirst();
            case Event.SnapshotDeleted e -> hiddenSnapshots(tables, e.volume());
            case Event.SnapshotExpired e -> hiddenSnapshots(tables, e.volume());
            case Event.SnapshotPublished e -> hiddenSnapshots(tables, e.volume());
            case Event.SnapshotHeld e -> hiddenSnapshots(tables, e.row().snapshot().volume());
            default -> Optional.empty();
        };
    }

    private static Optional<Answer.Rejected> hiddenSnapshots(TablesView tables, VolumeId volume) {
        return tables.volumes()
                .get(volume)
                .filter(row -> DeletionRule.hidesSnapshots(tables, row))
                .map(row ->
                        new Answer.Rejected(
                                ErrorCode.NOT_FOUND, DeletionRule.wasDeleted(tables, row)));
    }

    private static Optional<Answer.Rejected> inUse(TablesView tables, Event event) {
        return Stream.concat(
                        needsWholeVolume(tables, event)
                                .flatMap(volume -> RewriteRule.busy(tables, volume).stream()),
                        replicated(tables, event))
                .findFirst()
                .map(reason -> new Answer.Rejected(ErrorCode.IN_USE, reason));
    }

    /** Returns the reasons why the event would expose or disturb a replication group. */
    private static Stream<String> replicated(TablesView tables, Event event) {
        return switch (event) {
            case Event.VolumeDeleted e -> inGroup(tables, e.volume());
            case Event.VolumeSoftDeleted e -> inGroup(tables, e.deletion().volume());
            case Event.VolumeLabelled e
                    when !Objects.equals(
                            e.expected().get(ReplicationRow.LABEL),
                            e.next().get(ReplicationRow.LABEL)) ->
                    inGroup(tables, e.volume());
            case Event.VolumeRenamed _ -> Stream.empty();
            case Event.VolumeGrown e
                    when ReplicationRule.needsSize(tables, e.volume(), e.sizeBytes()) ->
                    Stream.empty();
            case Event.RewriteStarted e ->
                    ReplicationRule.fenced(tables, e.row().volume()).stream();
            default ->
                    needsWholeVolume(tables, event)
                            .flatMap(volume -> ReplicationRule.fenced(tables, volume).stream());
        };
    }

    private static Stream<String> inGroup(TablesView tables, VolumeId volume) {
        return ReplicationRule.groupOf(tables, volume)
                .map(row ->
                        "volume '%s' is in replication group '%s': see 'ashlar replication delete'"
                                .formatted(Views.name(tables, volume), row.name()))
                .stream();
    }

    /** Returns the volumes whose rewrite the event would expose or disturb. */
    private static Stream<VolumeId> needsWholeVolume(TablesView tables, Event event) {
        return switch (event) {
            case Event.SnapshotsPlanned e ->
                    e.snapshots().stream()
                            .filter(row -> !keepsPrevious(tables, row))
                            .map(SnapshotRow::volume);
            case Event.ScheduleFired e -> e.snapshots().stream().map(SnapshotRow::volume);
            case Event.JobStarted e -> e.snapshots().stream().map(SnapshotRow::volume);
            case Event.VolumePublished e -> Stream.of(e.volume());
            case Event.VolumeGrown e -> Stream.of(e.volume());
            case Event.VolumeRenamed e -> Stream.of(e.volume());
            case Event.VolumeLabelled e
                    when !Objects.equals(
                            e.expected().get(RewriteRow.LABEL), e.next().get(RewriteRow.LABEL)) ->
                    Stream.of(e.volume());
            default -> Stream.empty();
        };
    }

    private static boolean keepsPrevious(TablesView tables, SnapshotRow snapshot) {
        return tables.rewrites()
                .get(snapshot.volume())
                .filter(row -> !row.progress().mixed() && row.previous().equals(snapshot.name()))
                .isPresent();
    }

    /** Returns the holds that prevent the event's deletions of snapshots. */
    private static Stream<Hold> holds(TablesView tables, Event event, HoldRule rule) {
        HoldRule.Deletion deletion =
                event instanceof Event.SnapshotExpired e
                        ? e.device().isEmpty()
                                ? HoldRule.Deletion.RETENTION
                                : HoldRule.Deletion.SPACE
                        : HoldRule.Deletion.REQUESTED;
        return deleted(tables, event).flatMap(row -> rule.preventing(row, deletion).stream());
    }

    private static Stream<SnapshotRow> deleted(TablesView tables, Event event) {
        return switch (event) {
            case Event.SnapshotDeleted e ->
                    tables.snapshots().get(new SnapshotKey(e.volume(), e.snapshot())).stream();
            case Event.SnapshotExpired e ->
                    tables.snapshots().get(new SnapshotKey(e.volume(), e.snapshot())).stream();
            case Event.ScheduleRemoved e when e.snapshots() ->
                    tables.snapshots().rows().stream()
                            .filter(row -> row.schedule() == e.schedule());
            default -> Stream.empty();
        };
    }

    /**
     * Returns the refusal of a volume's deletion without force, if a running process needs the
     * volume or the snapshots that go with it. An interrupted rewrite ends with its volume.
     */
    public static Optional<Answer.Rejected> ofDeletion(
            TablesView tables, VolumeId volume, boolean keepSnapshots, long nowMillis) {
        Optional<String> replicated = inGroup(tables, volume).findAny();
        if (replicated.isPresent()) {
            return replicated.map(reason -> new Answer.Rejected(ErrorCode.IN_USE, reason));
        }
        if (tables.rewrites().get(volume).filter(row -> row.running(nowMillis)).isPresent()) {
            return RewriteRule.busy(tables, volume)
                    .map(reason -> new Answer.Rejected(ErrorCode.HELD, reason));
        }
        return HoldRule.at(tables, nowMillis).list(Optional.of(volume)).stream()
                .filter(hold -> !keepSnapshots && hold.kind() == Hold.Kind.PROCESS && hold.active())
                .findFirst()
                .map(HoldRule::refusal);
    }
}
