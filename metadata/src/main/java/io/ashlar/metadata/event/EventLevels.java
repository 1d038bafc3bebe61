package io.ashlar.metadata.event;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;

/**
 * The level of each event. The tables keep the highest level that was applied, which decides their
 * {@link ClusterVersion}.
 *
 * <p>The levels up to 16 are frozen, because a stored log must yield the same tables in every
 * release. A new event, and an event with a new field, gets the level of the release that adds it.
 */
final class EventLevels {

    private static final int V0_4_0 = ClusterVersion.V0_4_0.level();

    private EventLevels() {}

    static int of(Event event) {
        return switch (event) {
            case Event.ServerRemoved _, Event.DeviceRemoved _ -> 2;
            case Event.SnapshotsPlanned _ -> 4;
            case Event.RunnerRegistered _,
                    Event.FlattenRequested _,
                    Event.VolumeTrimmed _,
                    Event.MirrorsRolledBack _,
                    Event.DeviceDraining _,
                    Event.BalancerSwitched _,
                    Event.DeviceSlowChanged _,
                    Event.MaintenanceChanged _,
                    Event.DeviceClassSet _ ->
                    7;
            case Event.MovesStarted e -> e.reason() == MirrorMove.Reason.LOCALITY ? V0_4_0 : 7;
            case Event.NvmeAdvertised _, Event.VolumeRenamed _, Event.VolumeLabelled _ -> 8;
            case Event.RewriteStarted _, Event.SnapshotHeld _ -> 9;
            case Event.CertificatesReported _ -> 10;
            case Event.DrillRequested _,
                    Event.DrillStarted _,
                    Event.SelectorRemoved _,
                    Event.SelectorsApplied _ ->
                    11;
            case Event.OperationCancelled _, Event.JobProtected _, Event.SnapshotLabelled _ -> 12;
            case Event.RemoteChanged _,
                    Event.ReplicationChanged _,
                    Event.ReplicationDeleted _,
                    Event.IdleRecorded _ ->
                    13;
            case Event.IdleExtentsRecorded _,
                    Event.PointsDropped _,
                    Event.VolumeSoftDeleted _,
                    Event.VolumeUndeleted _,
                    Event.VolumePurged _,
                    Event.ReplicationRevised _,
                    Event.ReplicaRenamed _,
                    Event.IdentityAdopted _ ->
                    14;
            case Event.MachinesChanged e when !e.list().keys().isEmpty() -> V0_4_0;
            case Event.SecretsResealed _ -> V0_4_0;
            case Event.StoreSet e -> e.row().hasNewFields() ? V0_4_0 : 15;
            case Event.ReceiverAdded _,
                    Event.ReceiverRemoved _,
                    Event.ReceiverTestRequested _,
                    Event.DeliveryRecorded _,
                    Event.StoreRemoved _,
                    Event.HostKeyChanged _,
                    Event.MachinesChanged _,
                    Event.JoinTokensChanged _,
                    Event.RequestsExpired _ ->
                    15;
            case Event.SourceChanged _, Event.SourceAbandoned _ -> 16;
            case Event.VerificationChanged _, Event.LoadRecorded _, Event.EncryptionConfigured _ ->
                    V0_4_0;
            case Event.OperationStarted e when e.operation().row().details().isPresent() -> V0_4_0;
            case Event.BackupForgotten _, Event.TokenRenewed _, Event.FreezeRecorded _ -> V0_4_0;
            case Event.Overridden e when e.needsSource() -> V0_4_0;
            case Event.ClusterFormed e -> Math.max(1, e.versionLevel());
            case Event.VersionRaised e -> e.versionLevel();
            case Event.VolumeCreated e -> ofCreation(e.volume());
            case Event.VolumeConfigured e -> ofChange(e.next());
            case Event.VolumePublished e -> of(e.next());
            case Event.SnapshotPublished e -> e.next().recordsAuthentication() ? 11 : 8;
            case Event.VolumeDeleted e when e.keepSnapshots() -> 7;
            case Event.SnapshotTaken e when e.sizeBytes() != 0 -> 7;
            case Event.BackupRecorded e -> e.backup().otherStores().isEmpty() ? 7 : V0_4_0;
            case Event.MembersChanged e
                    when e.changes().stream().anyMatch(EventLevels::namesPublication) ->
                    V0_4_0;
            case Event.TokenCreated e when e.token().role() == Role.REPLICATION -> 13;
            case Event.TokenCreated e when e.token().role() == Role.OPERATOR -> V0_4_0;
            case Event.TokenCreated e -> e.token().storage().isPresent() ? 10 : 8;
            case Event.RewriteUpdated e when e.progress().checkpoint().isPresent() -> 15;
            case Event.ScheduleSet e -> e.schedule().settings().level();
            case Event.SelectorSet e -> Math.max(11, e.settings().level());
            case Event.PeerSettingsRecorded e ->
                    e.settings().schedules().stream()
                            .mapToInt(member -> member.settings().level())
                            .reduce(14, Math::max);
            case Event.DeletionConfigured e -> e.settings().explicit() ? V0_4_0 : 14;
            case Event.Delegated e -> Math.max(8, of(e.change()));
            case Event.Conditional e -> Math.max(12, of(e.change()));
            case Event.VolumeSettingsChanged e -> Math.max(14, of(e.policy()));
            case Event.CreatedWithSettings e -> Math.max(14, of(e.creation()));
            case Event.CreatedFromSource e -> Math.max(16, of(e.creation()));
            default -> 1;
        };
    }

    private static int ofCreation(VolumeRow volume) {
        VolumePolicy policy = volume.policy();
        if (policy.allowsSingleCopy()) {
            return V0_4_0;
        }
        if (volume.blockBytes() != VolumeRow.DEFAULT_BLOCK_BYTES || !volume.labels().isEmpty()) {
            return 8;
        }
        if (policy.hasMirrorRules()) {
            return 7;
        }
        return policy.key().isPresent() || !policy.limits().equals(VolumeLimits.NONE) ? 5 : 1;
    }

    private static int ofChange(VolumePolicy next) {
        if (next.minCopiesDeferred() || next.allowsSingleCopy()) {
            return V0_4_0;
        }
        return next.hasMirrorRules() ? 7 : 4;
    }

    private static int of(Publications next) {
        if (!next.owned().isEmpty()) {
            return V0_4_0;
        }
        if (next.recordsAuthentication()) {
            return 11;
        }
        if (next.rows().stream().anyMatch(Publications.Publication::isNumbered)) {
            return 9;
        }
        return next.hosts().isEmpty() ? 4 : 8;
    }

    private static boolean namesPublication(Command.MemberChange change) {
        return change instanceof Command.RecordLossTold told && told.publication() != 0;
    }
}
