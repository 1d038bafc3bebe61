package io.ashlar.metadata.catalog.rules;

import static io.ashlar.metadata.catalog.rules.HoldRule.Deletion.REQUESTED;
import static io.ashlar.metadata.catalog.rules.HoldRule.Deletion.RETENTION;
import static io.ashlar.metadata.catalog.rules.HoldRule.Deletion.SPACE;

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
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks every event against the rewrites, external sources, replication groups, holds, host keys
 * and delete protection, so that no command needs a check of its own. The leader checks an event
 * when it plans it. Every peer checks it again when it applies it, because a rewrite or a hold may
 * have begun in between.
 */
public final class Conflicts {

    private Conflicts() {}

    /** Returns the refusal of an event that is being planned, if it conflicts. */
    public static Optional<Answer.Rejected> whenPlanned(
            TablesView tables, Event event, long nowMillis) {
        return check(tables, event, new Holds(HoldRule.at(tables, nowMillis), _ -> true));
    }

    /**
     * Returns the reason why an event is stale, if it conflicts. Earlier versions must reach the
     * same result, so this counts only the rows that they cannot have. It has no clock, so a
     * process's hold does not prevent a requested deletion here.
     */
    public static Optional<Answer.Rejected> whenApplied(TablesView tables, Event event) {
        Predicate<Hold.Kind> counts =
                kind ->
                        kind == Hold.Kind.REWRITE
                                || kind == Hold.Kind.REPLICATION
                                || kind == Hold.Kind.PROCESS;
        return check(tables, event, new Holds(HoldRule.withoutClock(tables), counts));
    }

    /** Names every event, so that a new one does not compile until its conflicts are decided. */
    private static Optional<Answer.Rejected> check(TablesView tables, Event event, Holds holds) {
        return switch (event) {
            case Event.VolumeDeleted e ->
                    DeletionRule.protection(tables, e.volume())
                            .or(() -> inGroup(tables, e.volume()));
            case Event.VolumeSoftDeleted e -> check(tables, e.deletion(), holds);
            case Event.ReplicationDeleted e ->
                    tables
                            .table(Schema.REPLICATIONS)
                            .get(e.name())
                            .filter(_ -> e.volumes())
                            .stream()
                            .flatMap(group -> group.volumes().stream())
                            .flatMap(id -> DeletionRule.protection(tables, id).stream())
                            .findFirst();
            case Event.SnapshotDeleted e ->
                    deletion(tables, new SnapshotKey(e.volume(), e.snapshot()), REQUESTED, holds);
            case Event.SnapshotExpired e -> {
                HoldRule.Deletion cause = e.device().isEmpty() ? RETENTION : SPACE;
                yield deletion(tables, new SnapshotKey(e.volume(), e.snapshot()), cause, holds);
            }
            case Event.ScheduleRemoved e when e.snapshots() ->
                    holds.refusal(
                            Views.findSnapshots(tables, row -> row.schedule() == e.schedule())
                                    .stream(),
                            REQUESTED);
            case Event.SnapshotPublished e ->
                    hiddenSnapshots(tables, e.volume())
                            .or(() -> HostKeyRule.ofPublications(tables, e.volume(), e.next()));
            case Event.SnapshotHeld e -> hiddenSnapshots(tables, e.row().snapshot().volume());
            case Event.SnapshotsPlanned e ->
                    snapshots(
                            tables,
                            e.snapshots().stream().filter(row -> !keepsPrevious(tables, row)));
            case Event.ScheduleFired e -> snapshots(tables, e.snapshots().stream());
            case Event.JobStarted e -> snapshots(tables, e.snapshots().stream());
            case Event.VolumePublished e ->
                    rewritten(tables, e.volume())
                            .or(() -> fenced(tables, e.volume()))
                            .or(() -> HostKeyRule.ofPublications(tables, e.volume(), e.next()));
            case Event.VolumeGrown e
                    when ReplicationRule.needsSize(tables, e.volume(), e.sizeBytes()) ->
                    rewritten(tables, e.volume());
            case Event.VolumeGrown e ->
                    rewritten(tables, e.volume()).or(() -> fenced(tables, e.volume()));
            case Event.VolumeRenamed e ->
                    rewritten(tables, e.volume())
                            .or(() -> HostKeyRule.ofName(tables, e.volume(), e.to()));
            case Event.HostKeyChanged e -> e.next().flatMap(key -> HostKeyRule.ofKey(tables, key));
            case Event.VolumeLabelled e -> labels(tables, e);
            case Event.RewriteStarted e ->
                    fenced(tables, e.row().volume()).or(() -> copying(tables, e.row().volume()));
            // The change inside is checked when it is planned and applied itself.
            case Event.Conditional _, Event.Delegated _ -> Optional.empty();
            case Event.BackupForgotten _,
                    Event.BackupRecorded _,
                    Event.BalancerSwitched _,
                    Event.CertificatesReported _,
                    Event.ClusterFormed _,
                    Event.VersionRaised _,
                    Event.DeletionConfigured _,
                    Event.DeviceClassSet _,
                    Event.DeviceDraining _,
                    Event.DeviceRemoved _,
                    Event.DeviceReported _,
                    Event.DeviceSlowChanged _,
                    Event.DrillEnded _,
                    Event.DrillRequested _,
                    Event.DrillStarted _,
                    Event.DrillVolumeCreated _,
                    Event.DrillVolumeDeleted _,
                    Event.EncryptionConfigured _,
                    Event.FlattenRequested _,
                    Event.FlushesRecorded _,
                    Event.HoldReleased _,
                    Event.IdentityAdopted _,
                    Event.IdleExtentsRecorded _,
                    Event.IdleRecorded _,
                    Event.JobEnded _,
                    Event.JobNotStarted _,
                    Event.JobProtected _,
                    Event.JobRemoved _,
                    Event.JobRequested _,
                    Event.JoinTokensChanged _,
                    Event.SecretsResealed _,
                    Event.LeaseGranted _,
                    Event.LeaseReleased _,
                    Event.MachinesChanged _,
                    Event.MaintenanceChanged _,
                    Event.MembersChanged _,
                    Event.MirrorsPlanned _,
                    Event.MirrorsRolledBack _,
                    Event.MovesStarted _,
                    Event.NvmeAdvertised _,
                    Event.OperationCancelled _,
                    Event.OperationStarted _,
                    Event.OperationUpdated _,
                    Event.OriginLeft _,
                    Event.Overridden _,
                    Event.PeerSettingsRecorded _,
                    Event.PointsDropped _,
                    Event.RemoteChanged _,
                    Event.ReplicaRenamed _,
                    Event.ReplicationChanged _,
                    Event.ReplicationRevised _,
                    Event.RequestRecorded _,
                    Event.RequestsExpired _,
                    Event.RewriteEnded _,
                    Event.RewriteUpdated _,
                    Event.RunnerRegistered _,
                    Event.RunnerRemoved _,
                    Event.ScheduleFailed _,
                    Event.ScheduleRemoved _,
                    Event.ScheduleSet _,
                    Event.SelectorRemoved _,
                    Event.SelectorSet _,
                    Event.DeliveryRecorded _,
                    Event.ReceiverAdded _,
                    Event.ReceiverRemoved _,
                    Event.ReceiverTestRequested _,
                    Event.StoreRemoved _,
                    Event.StoreSet _,
                    Event.VerificationChanged _,
                    Event.LoadRecorded _,
                    Event.SelectorsApplied _,
                    Event.ServerDraining _,
                    Event.ServerExpired _,
                    Event.ServerRegistered _,
                    Event.ServerRemoved _,
                    Event.ServerReturned _,
                    Event.SettingsChanged _,
                    Event.SnapshotAdvanced _,
                    Event.SnapshotGivenUp _,
                    Event.FreezeRecorded _,
                    Event.SnapshotLabelled _,
                    Event.SnapshotTaken _,
                    Event.TokenCreated _,
                    Event.TokenRenewed _,
                    Event.TokenRevoked _,
                    Event.VolumeConfigured _,
                    Event.VolumeCreated _,
                    Event.VolumeSettingsChanged _,
                    Event.CreatedWithSettings _,
                    Event.CreatedFromSource _,
                    Event.SourceAbandoned _,
                    Event.SourceChanged _,
                    Event.VolumePurged _,
                    Event.VolumeTrimmed _,
                    Event.VolumeUndeleted _ ->
                    Optional.empty();
        };
    }

    private static Optional<Answer.Rejected> deletion(
            TablesView tables, SnapshotKey snapshot, HoldRule.Deletion cause, Holds holds) {
        return hiddenSnapshots(tables, snapshot.volume())
                .or(() -> holds.refusal(tables.snapshots().get(snapshot).stream(), cause));
    }

    /** Refuses the use of a snapshot that was deleted with its volume. */
    private static Optional<Answer.Rejected> hiddenSnapshots(TablesView tables, VolumeId volume) {
        return tables.volumes()
                .get(volume)
                .filter(row -> DeletionRule.hidesSnapshots(tables, row))
                .map(row ->
                        new Answer.Rejected(
                                ErrorCode.NOT_FOUND, DeletionRule.wasDeleted(tables, row)));
    }

    private static Optional<Answer.Rejected> snapshots(
            TablesView tables, Stream<SnapshotRow> planned) {
        List<VolumeId> volumes = planned.map(SnapshotRow::volume).toList();
        return Stream.concat(
                        volumes.stream()
                                .flatMap(id ->
                                        rewritten(tables, id)
                                                .or(() -> copying(tables, id))
                                                .stream()),
                        volumes.stream().flatMap(id -> fenced(tables, id).stream()))
                .findFirst();
    }

    private static Optional<Answer.Rejected> labels(TablesView tables, Event.VolumeLabelled e) {
        Predicate<String> changes =
                key -> !Objects.equals(e.expected().get(key), e.next().get(key));
        boolean replication = changes.test(ReplicationRow.LABEL);
        VolumeId volume = e.volume();
        if (changes.test(RewriteRow.LABEL)) {
            return rewritten(tables, volume)
                    .or(() -> replication ? inGroup(tables, volume) : fenced(tables, volume));
        }
        return replication ? inGroup(tables, volume) : Optional.empty();
    }

    /** Refuses what would expose or disturb the volume's rewrite. */
    private static Optional<Answer.Rejected> rewritten(TablesView tables, VolumeId volume) {
        return RewriteRule.busy(tables, volume).map(Conflicts::inUse);
    }

    /**
     * Refuses what needs all of the volume's data, while it still reads from an external source.
     */
    private static Optional<Answer.Rejected> copying(TablesView tables, VolumeId volume) {
        return SourceRule.busy(tables, volume).map(Conflicts::inUse);
    }

    /** Refuses what would expose or disturb the volume's replication. */
    private static Optional<Answer.Rejected> fenced(TablesView tables, VolumeId volume) {
        return ReplicationRule.fenced(tables, volume).map(Conflicts::inUse);
    }

    private static Answer.Rejected inUse(String reason) {
        return new Answer.Rejected(ErrorCode.IN_USE, reason);
    }

    private static Optional<Answer.Rejected> inGroup(TablesView tables, VolumeId volume) {
        return ReplicationRule.groupOf(tables, volume)
                .map(row ->
                        "volume '%s' is in replication group '%s': see 'ashlar replication delete'"
                                .formatted(Views.name(tables, volume), row.name()))
                .map(Conflicts::inUse);
    }

    private static boolean keepsPrevious(TablesView tables, SnapshotRow snapshot) {
        return tables.rewrites()
                .get(snapshot.volume())
                .filter(row -> !row.progress().mixed() && row.previous().equals(snapshot.name()))
                .isPresent();
    }

    /** The holds that can prevent the deletion of snapshots. */
    private record Holds(HoldRule rule, Predicate<Hold.Kind> counts) {
        Optional<Answer.Rejected> refusal(Stream<SnapshotRow> deleted, HoldRule.Deletion cause) {
            return deleted.flatMap(row -> rule.preventing(row, cause).stream())
                    .filter(hold -> counts.test(hold.kind()))
                    .findFirst()
                    .map(HoldRule::refusal);
        }
    }

    /**
     * Returns the refusal of a volume's deletion without force, if a running process needs the
     * volume or the snapshots that go with it. An interrupted rewrite ends with its volume.
     */
    public static Optional<Answer.Rejected> ofDeletion(
            TablesView tables, VolumeId volume, boolean keepSnapshots, long nowMillis) {
        Optional<Answer.Rejected> replicated = inGroup(tables, volume);
        if (replicated.isPresent()) {
            return replicated;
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
