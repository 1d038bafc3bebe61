package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.Conflicts;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.VolumeVersion;
import io.ashlar.metadata.table.Tables;
import java.util.Optional;

/**
 * Applies events to the tables: checks their preconditions, writes their rows and updates the
 * indexes.
 *
 * <p>The result is the same on every metadata peer and in every version, so it depends on no
 * policy, clock or randomness. An exception, for example for a missing row, means a broken
 * invariant, and the caller must halt.
 */
public final class Applier {
    private Applier() {}

    /** Applies an event. A stale event leaves the tables unchanged. */
    public static Outcome apply(Tables tables, Event event) {
        return checked(new IndexedTables(tables), event);
    }

    private static Outcome checked(Tables tables, Event event) {
        return Conflicts.whenApplied(tables, event)
                .<Outcome>map(conflict -> new Stale(conflict.message()))
                .orElseGet(() -> dispatch(tables, event));
    }

    private static Outcome dispatch(Tables tables, Event event) {
        return switch (event) {
            case Event.ClusterFormed e -> formed(tables, e);
            case Event.VersionRaised e -> raised(tables, e.versionLevel());
            case Event.ServerRegistered e -> ServerChanges.registered(tables, e);
            case Event.DeviceSlowChanged e -> ServerChanges.slow(tables, e);
            case Event.DeviceReported e -> ServerChanges.reported(tables, e);
            case Event.ServerExpired e -> ServerChanges.expired(tables, e);
            case Event.ServerReturned e -> ServerChanges.returned(tables, e);
            case Event.VolumeCreated e -> VolumeChanges.created(tables, e);
            case Event.VolumeGrown e -> VolumeChanges.grown(tables, e);
            case Event.VolumePublished e -> VolumeChanges.published(tables, e);
            case Event.RemoteChanged e -> ReplicationChanges.remote(tables, e);
            case Event.ReplicationChanged e -> ReplicationChanges.changed(tables, e);
            case Event.PointsDropped e -> ReplicationChanges.changed(tables, e.change());
            case Event.ReplicationDeleted e -> ReplicationChanges.deleted(tables, e);
            case Event.HostKeyChanged e -> MachineChanges.hostKeyChanged(tables, e);
            case Event.IdentityAdopted e -> IdentityChanges.adopted(tables, e);
            case Event.ReplicationRevised e -> ReplicationChanges.revised(tables, e);
            case Event.PeerSettingsRecorded e -> ReplicationChanges.peerSettings(tables, e);
            case Event.ReplicaRenamed e -> NamingChanges.renamed(tables, e);
            case Event.IdleRecorded e -> ReplicationChanges.idle(tables, e);
            case Event.SnapshotLabelled e -> SnapshotChanges.labelled(tables, e);
            case Event.SnapshotPublished e -> SnapshotChanges.published(tables, e);
            case Event.NvmeAdvertised e -> ServerChanges.nvmeAdvertised(tables, e);
            case Event.VolumeConfigured e -> VolumeChanges.configured(tables, e);
            case Event.VolumeDeleted e -> DeletionChanges.deleted(tables, e);
            case Event.VolumeSoftDeleted e -> DeletionChanges.softDeleted(tables, e);
            case Event.VolumeUndeleted e -> DeletionChanges.undeleted(tables, e);
            case Event.VolumePurged e -> DeletionChanges.purged(tables, e);
            case Event.VolumeSettingsChanged e -> VolumeChanges.settingsChanged(tables, e);
            case Event.CreatedWithSettings e -> VolumeChanges.createdWithSettings(tables, e);
            case Event.CreatedFromSource e ->
                    SourceChanges.created(tables, e.row(), checked(tables, e.creation()));
            case Event.SourceChanged e -> SourceChanges.changed(tables, e);
            case Event.SourceAbandoned e -> SourceChanges.abandoned(tables, e);
            case Event.DeletionConfigured e -> DeletionChanges.configured(tables, e);
            case Event.EncryptionConfigured e -> VolumeChanges.encryptionConfigured(tables, e);
            case Event.SnapshotsPlanned e -> SnapshotChanges.planned(tables, e);
            case Event.SnapshotTaken e -> SnapshotChanges.taken(tables, e);
            case Event.SnapshotDeleted e -> SnapshotChanges.deleted(tables, e);
            case Event.SnapshotAdvanced e -> SnapshotGroupChanges.advanced(tables, e);
            case Event.FreezeRecorded e -> SnapshotChanges.frozen(tables, e);
            case Event.SnapshotGivenUp e -> SnapshotGroupChanges.givenUp(tables, e);
            case Event.SelectorSet e -> SelectorChanges.set(tables, e);
            case Event.StoreSet e -> StoreChanges.set(tables, e);
            case Event.VerificationChanged e -> StoreChanges.verification(tables, e);
            case Event.LoadRecorded e -> HistoryChanges.recorded(tables, e);
            case Event.StoreRemoved e -> StoreChanges.removed(tables, e);
            case Event.ReceiverAdded e -> ReceiverChanges.added(tables, e);
            case Event.ReceiverRemoved e -> ReceiverChanges.removed(tables, e);
            case Event.ReceiverTestRequested e -> ReceiverChanges.testRequested(tables, e);
            case Event.DeliveryRecorded e -> ReceiverChanges.delivered(tables, e);
            case Event.SelectorRemoved e -> SelectorChanges.removed(tables, e);
            case Event.SelectorsApplied e -> SelectorChanges.applied(tables, e);
            case Event.ScheduleSet e -> ScheduleChanges.set(tables, e);

            case Event.ScheduleRemoved e -> ScheduleChanges.removed(tables, e);
            case Event.ScheduleFired e -> ScheduleChanges.fired(tables, e);
            case Event.ScheduleFailed e -> ScheduleChanges.failed(tables, e);
            case Event.SnapshotExpired e -> ScheduleChanges.expired(tables, e);

            case Event.DrillRequested e -> DrillChanges.requested(tables, e);
            case Event.DrillStarted e -> DrillChanges.started(tables, e);
            case Event.DrillVolumeCreated e -> DrillChanges.volumeCreated(tables, e);
            case Event.DrillVolumeDeleted e -> DrillChanges.volumeDeleted(tables, e);
            case Event.DrillEnded e -> DrillChanges.ended(tables, e);
            case Event.JobProtected e -> JobChanges.protect(tables, e);
            case Event.JobRemoved e -> JobChanges.removed(tables, e);
            case Event.JobRequested e -> JobChanges.requested(tables, e);
            case Event.JobStarted e -> JobChanges.started(tables, e);
            case Event.JobNotStarted e -> JobChanges.notStarted(tables, e);
            case Event.JobEnded e -> JobChanges.ended(tables, e);
            case Event.BackupRecorded e -> JobChanges.recorded(tables, e);
            case Event.BackupForgotten e -> JobChanges.forgotten(tables, e);
            case Event.RunnerRegistered e -> JobChanges.registered(tables, e);
            case Event.RunnerRemoved e -> JobChanges.removed(tables, e);
            case Event.OriginLeft e -> CloneReferences.originLeft(tables, e);
            case Event.FlattenRequested e -> CloneReferences.flattenRequested(tables, e);
            case Event.VolumeTrimmed e -> CloneReferences.trimmed(tables, e);
            case Event.LeaseGranted e -> LeaseChanges.granted(tables, e);
            case Event.LeaseReleased e -> LeaseChanges.released(tables, e);
            case Event.MembersChanged e -> MemberChanges.changed(tables, e);
            case Event.FlushesRecorded e -> RollbackChanges.flushed(tables, e);
            case Event.IdleExtentsRecorded e -> IdleChanges.recorded(tables, e);
            case Event.MirrorsRolledBack e -> RollbackChanges.rolledBack(tables, e);
            case Event.MirrorsPlanned e -> MirrorChanges.planned(tables, e);
            case Event.MovesStarted e -> MirrorChanges.movesStarted(tables, e);
            case Event.DeviceDraining e -> ServerChanges.draining(tables, e);
            case Event.BalancerSwitched e ->
                    put(tables, tables.cluster().withBalancerEnabled(e.enabled()));
            case Event.Overridden e -> OverrideChanges.overridden(tables, e);
            case Event.MaintenanceChanged e -> ServerChanges.maintenance(tables, e);
            case Event.ServerDraining e -> ServerChanges.draining(tables, e);
            case Event.ServerRemoved e -> RemovalChanges.server(tables, e);
            case Event.DeviceClassSet e -> ServerChanges.classSet(tables, e);
            case Event.DeviceRemoved e -> RemovalChanges.device(tables, e);
            case Event.VolumeRenamed e -> NamingChanges.renamed(tables, e);
            case Event.VolumeLabelled e -> NamingChanges.labelled(tables, e);
            case Event.TokenCreated e -> TokenChanges.created(tables, e);
            case Event.TokenRenewed e -> TokenChanges.renewed(tables, e);
            case Event.TokenRevoked e -> TokenChanges.revoked(tables, e);
            case Event.Delegated e ->
                    TokenChanges.delegated(tables, e, () -> checked(tables, e.change()));
            case Event.Conditional e -> conditional(tables, e);
            case Event.RequestRecorded e -> TokenChanges.recorded(tables, e);
            case Event.OperationStarted e -> OperationChanges.started(tables, e);
            case Event.OperationCancelled e -> OperationChanges.cancelled(tables, e);
            case Event.OperationUpdated e -> OperationChanges.updated(tables, e);
            case Event.RewriteStarted e -> RewriteChanges.started(tables, e);
            case Event.RewriteUpdated e -> RewriteChanges.updated(tables, e);
            case Event.RewriteEnded e -> RewriteChanges.ended(tables, e);
            case Event.SnapshotHeld e -> HoldChanges.held(tables, e);
            case Event.HoldReleased e -> HoldChanges.released(tables, e);
            case Event.MachinesChanged e -> MachineChanges.changed(tables, e);
            case Event.JoinTokensChanged e -> MachineChanges.tokensChanged(tables, e);
            case Event.SecretsResealed e -> MachineChanges.resealed(tables, e);
            case Event.RequestsExpired e -> VolumeChanges.requestsExpired(tables, e);
            case Event.CertificatesReported e -> MachineChanges.certificatesReported(tables, e);
            case Event.SettingsChanged e ->
                    put(tables, tables.cluster().withSettings(e.settings()));
        };
    }

    private static Outcome put(Tables tables, ClusterRow row) {
        tables.putCluster(row);
        return Outcome.DONE;
    }

    private static Outcome formed(Tables tables, Event.ClusterFormed e) {
        if (tables.cluster().id().isPresent()) {
            return new Stale("the cluster is formed");
        }
        tables.putCluster(tables.cluster().withId(e.cluster()));
        return raised(tables, e.versionLevel());
    }

    private static Outcome raised(Tables tables, int level) {
        tables.putTally(tables.tally().withLevel(level));
        return Outcome.DONE;
    }

    private static Outcome conditional(Tables tables, Event.Conditional e) {
        return tables.volumes()
                        .get(e.expected().id())
                        .map(VolumeVersion::of)
                        .equals(Optional.of(e.expected()))
                ? checked(tables, e.change())
                : new Stale("volume " + e.expected().id() + " changed");
    }
}
