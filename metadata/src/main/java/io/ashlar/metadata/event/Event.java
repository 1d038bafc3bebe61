package io.ashlar.metadata.event;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.CertificateRow;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.metadata.model.IdentityRow;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.JoinTokenRow;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.RequestResult;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SealedSecret;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotLabels;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeVersion;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * A change to the mapping tables. The leader derives it from one command, and replicates it through
 * the Raft log. A log entry holds one event, or several that are applied in order.
 *
 * <p>Each event carries preconditions. If one no longer holds, the event changes nothing and the
 * leader validates the command again. An event that allocates ids normally has the precondition
 * that no other event has allocated ids in the meantime. An event that is marked as {@link
 * Stamped#renumbered} has no such precondition, and gets the next free ids when it is applied.
 *
 * <p>An event does not copy its lists. Those of a decoded event are unmodifiable.
 */
public sealed interface Event {

    /**
     * Returns the level that a metadata peer needs to apply this event; see {@link EventLevels}.
     */
    default int level() {
        return EventLevels.of(this);
    }

    /**
     * Returns the id counters from which this event's new ids were allocated, if it allocates any.
     */
    default Optional<Counters> numberedFrom() {
        return switch (unwrapped()) {
            case VolumeCreated e -> Optional.of(e.expected);
            case VolumeGrown e -> Optional.of(e.expected);
            case SnapshotsPlanned e -> Optional.of(e.expected);
            case ScheduleSet e -> Optional.of(e.expected);
            case ScheduleFired e -> Optional.of(e.expected);
            case JobStarted e -> Optional.of(e.expected);
            case MirrorsPlanned e -> Optional.of(e.expected);
            case MovesStarted e -> Optional.of(e.expected);
            default -> Optional.empty();
        };
    }

    /** Returns the change inside an event that wraps another, and any other event itself. */
    default Event unwrapped() {
        return switch (this) {
            case Delegated e -> e.change.unwrapped();
            case Conditional e -> e.change.unwrapped();
            case CreatedWithSettings e -> e.creation;
            case CreatedFromSource e -> e.creation.unwrapped();
            default -> this;
        };
    }

    /**
     * The cluster got its id. Precondition: it had none.
     *
     * @param versionLevel the level of its first version; 0 in the logs of releases before 0.4.0
     */
    record ClusterFormed(ClusterId cluster, int versionLevel) implements Event {}

    /** An upgrade was finalized, so the cluster has the version with this level. */
    record VersionRaised(int versionLevel) implements Event {}

    /**
     * A server process registered, and its session started.
     *
     * @param previousNonce the nonce (random process id) that the server's existing row must have;
     *     empty if the server must have no row yet
     * @param server the new row, whose {@code identity} field must match that of the existing row
     * @param devices all devices of the server, in their new state
     */
    record ServerRegistered(OptionalLong previousNonce, ServerRow server, List<DeviceRow> devices)
            implements Event {}

    /**
     * A server started or stopped listening for NVMe, or changed its address. A server without a
     * slot gets the next free one when the event is applied. Precondition: this is the server's
     * registered process, and a slot is free if it needs one.
     */
    record NvmeAdvertised(Holder process, Optional<HostPort> address) implements Event {}

    /** A device failed, or is online again. Precondition: it belongs to that server. */
    record DeviceReported(ServerId server, DeviceId device, DeviceState state) implements Event {}

    /**
     * A server's session expired. Only the server's row changes (hazard H3 in protocol.md).
     * Precondition: the server is alive with that nonce.
     */
    record ServerExpired(ServerId server, long nonce) implements Event {}

    /**
     * An expired process sent heartbeats again. Precondition: the server is expired with that
     * nonce.
     */
    record ServerReturned(ServerId server, long nonce) implements Event {}

    /**
     * A volume was created.
     *
     * @param request the caller's idempotency key, which must be unused
     * @param expected the required value of the id counters, from which the new ids were allocated
     * @param volume the new row. Its name must be unused, and if it is a clone, its parent snapshot
     *     must be taken and not deleted
     */
    record VolumeCreated(
            UUID request,
            Counters expected,
            VolumeRow volume,
            List<ExtentRow> extents,
            List<LocationRow> locations)
            implements Event {}

    /**
     * A volume grew: its last extent was enlarged, and new extents may have been appended. In-sync
     * sets do not change, because the new bytes are zeros on every mirror.
     *
     * @param expectedBytes the size that the volume must have
     * @param expected the required value of the id counters, from which the new ids were allocated
     */
    record VolumeGrown(
            VolumeId volume,
            long expectedBytes,
            long sizeBytes,
            Counters expected,
            List<ExtentRow> extents,
            List<LocationRow> locations)
            implements Event {}

    /**
     * The list of nodes that may use a volume changed. The volume's coordinator must start a new
     * epoch.
     *
     * @param next the new list; its change count must be one more than that of the stored list
     */
    record VolumePublished(VolumeId volume, Publications next) implements Event {}

    /**
     * The list of NVMe hosts that may read a snapshot changed. Precondition: the snapshot is not
     * deleted.
     *
     * @param next the new list; its change count must be one more than that of the stored list
     */
    record SnapshotPublished(VolumeId volume, SnapshotId snapshot, Publications next)
            implements Event {}

    /**
     * A volume's policy changed. Its coordinator must start a new epoch, unless the only change is
     * the master key that wraps the volume's key.
     *
     * @param expected the policy that the volume must currently have
     */
    record VolumeConfigured(VolumeId volume, VolumePolicy expected, VolumePolicy next)
            implements Event {}

    /**
     * A volume was deleted.
     *
     * @param expected the lease that the volume must have, so that a concurrent grant is detected
     * @param snapshots whether the volume's snapshots are deleted with it; if false, it must have
     *     none, unless they are kept
     * @param keepSnapshots whether the snapshots that are taken outlive the volume
     * @param name the name that the volume must have, so that a concurrent rename is detected;
     *     empty for any. Earlier versions may ignore it, because no volume is renamed while they
     *     run
     */
    record VolumeDeleted(
            VolumeId volume, Lease expected, boolean snapshots, boolean keepSnapshots, String name)
            implements Event {}

    /**
     * Snapshots of one or more volumes were planned.
     *
     * @param request the caller's idempotency key, which must be unused
     * @param expected the required value of the id counters, from which the new ids were allocated
     * @param snapshots the new rows, none taken yet; their volumes must not be deleted
     */
    record SnapshotsPlanned(UUID request, Counters expected, List<SnapshotRow> snapshots)
            implements Event {}

    /**
     * A snapshot is durable on every required mirror. Precondition: the snapshot is planned. A
     * snapshot in a group must also be in the stage {@code HOLDING}, and counts as taken only when
     * this event has been applied for the whole group.
     *
     * @param epoch the epoch that the volume's lease must have
     * @param cuts the snapshot point in each extent
     * @param sizeBytes the volume's size in that epoch if it has grown since the snapshot was
     *     planned; otherwise 0
     */
    record SnapshotTaken(
            VolumeId volume, SnapshotId snapshot, long epoch, List<ExtentCut> cuts, long sizeBytes)
            implements Event {}

    /**
     * A snapshot in a group reached a new stage.
     *
     * @param epoch the epoch that the volume's lease must have
     * @param stage the new stage, {@code READY} or {@code HOLDING}. The latter requires that the
     *     snapshot became {@code READY} in the same epoch
     */
    record SnapshotAdvanced(
            VolumeId volume, SnapshotId snapshot, long epoch, SnapshotGroup.Stage stage)
            implements Event {}

    /** A snapshot was abandoned, with the others in its group. Precondition: it is planned. */
    record SnapshotGivenUp(VolumeId volume, SnapshotId snapshot, String reason) implements Event {}

    /** The freeze for a snapshot has advanced. Precondition: the snapshot is at the step before. */
    record FreezeRecorded(VolumeId volume, SnapshotId snapshot, Consistency next, String failure)
            implements Event {}

    /**
     * A snapshot was deleted. If it was not taken yet, the other snapshots of its group were
     * deleted too. Precondition: the snapshot exists.
     */
    record SnapshotDeleted(VolumeId volume, SnapshotId snapshot) implements Event {}

    /**
     * A schedule was created or changed. An existing backup schedule keeps the state of its runs.
     *
     * @param expected for a new schedule, the required value of the id counters
     * @param schedule the new row, with all its settings. Its volumes must not be deleted, and must
     *     not have a schedule of their own for the same purpose
     * @param atMillis the time from which new periodic drills count
     */
    record ScheduleSet(Counters expected, Schedule schedule, long atMillis) implements Event {}

    /**
     * A snapshot schedule was removed. Precondition: it exists.
     *
     * @param snapshots whether the snapshots that it created are deleted too
     */
    record ScheduleRemoved(long schedule, boolean snapshots) implements Event {}

    /**
     * A schedule's snapshots were planned.
     *
     * @param moment the due time, which the schedule must not have handled yet
     * @param expected the required value of the id counters, from which the new ids were allocated
     */
    record ScheduleFired(long schedule, long moment, Counters expected, List<SnapshotRow> snapshots)
            implements Event {}

    /** A schedule's snapshots could not be planned. It tries again at its next due time. */
    record ScheduleFailed(long schedule, long moment, String reason) implements Event {}

    /**
     * A snapshot that a schedule created was deleted. Precondition: the snapshot exists.
     *
     * @param device the nearly full device on which the deletion frees space; empty if the snapshot
     *     was deleted because the schedule had too many
     */
    record SnapshotExpired(VolumeId volume, SnapshotId snapshot, String device) implements Event {}

    /** A job was removed, with its snapshots. Precondition: it exists. */
    record JobRemoved(long job) implements Event {}

    /** A backup job was asked to run at once. Precondition: the job's epoch is {@code epoch}. */
    record JobRequested(long job, long epoch) implements Event {}

    /**
     * A run of a backup job started: the job was assigned to a runner, and its epoch was
     * incremented. Precondition: the runner is idle, and the job is idle in {@code epoch}.
     *
     * @param expected the required value of the id counters, from which the new ids were allocated
     * @param snapshots the snapshots to back up, one for each of the job's volumes
     */
    record JobStarted(
            long job,
            long epoch,
            long runner,
            long atMillis,
            Counters expected,
            List<SnapshotRow> snapshots)
            implements Event {}

    /**
     * A run of a backup job could not start, because its snapshots could not be planned. This
     * counts as a failed attempt. Precondition: the job is idle in {@code epoch}.
     */
    record JobNotStarted(long job, long epoch, long atMillis, String reason) implements Event {}

    /**
     * A run of a backup job ended, and its temporary snapshots were deleted. Precondition: the job
     * is running in {@code epoch}.
     */
    record JobEnded(long job, long epoch, boolean complete, String failure) implements Event {}

    /**
     * A backup was stored. Precondition: the volume exists.
     *
     * @param job the id of the job that made the backup; 0 for a manual backup. The job must be
     *     running in {@code epoch}, and its temporary snapshot of the volume is deleted
     */
    record BackupRecorded(BackupRow backup, long job, long epoch) implements Event {}

    /** The last good backup of a volume in a store was deleted. */
    record BackupForgotten(
            VolumeId volume, String store, SnapshotId snapshot, Optional<BackupRow> previous)
            implements Event {}

    /** A runner's session began. Precondition: it had none. */
    record RunnerRegistered(long runner, String name) implements Event {}

    /**
     * A backup runner's session ended. Precondition: the runner had a session.
     *
     * @param failure the error message to record for the job that the runner was running, if any
     */
    record RunnerRemoved(long runner, String failure) implements Event {}

    /**
     * A clone has copied its parent's data, and no longer refers to the parent. Precondition: it
     * has a parent.
     *
     * @param epoch the epoch that the volume's lease must have
     */
    record OriginLeft(VolumeId volume, long epoch) implements Event {}

    /** A user asked a clone to copy its parent's data. Precondition: it has a parent. */
    record FlattenRequested(VolumeId volume) implements Event {}

    /**
     * A deleted volume has freed the blocks that no snapshot needs. Precondition: it is deleted.
     */
    record VolumeTrimmed(VolumeId volume) implements Event {}

    /**
     * A volume's lease was granted in the epoch after {@code previousEpoch}.
     *
     * @param previousEpoch the epoch that the lease must have, so that no epoch is granted twice
     * @param holder the new lease holder, which must be the currently registered process of its
     *     server
     * @param basis the reason why the lease was available, which must still hold
     */
    record LeaseGranted(VolumeId volume, long previousEpoch, Holder holder, LeaseBasis basis)
            implements Event {}

    /** A lease was released. Precondition: that process holds it in that epoch. */
    record LeaseReleased(VolumeId volume, Holder holder, long epoch) implements Event {}

    /** In-sync sets changed. Each change is checked and applied independently. */
    record MembersChanged(List<Command.MemberChange> changes) implements Event {}

    /**
     * The flushed positions of extents advanced. The log encodes this as a {@link MembersChanged}
     * without changes, so a metadata peer of an earlier version ignores it. Ignoring it is safe,
     * because no precondition depends on a flushed position. An outdated position only means that
     * some rolled-back mirrors go undetected.
     */
    record FlushesRecorded(List<ExtentFlush> flushes) implements Event {}

    /** Extents are flushed and idle. A report counts only while its lease epoch is the latest. */
    record IdleExtentsRecorded(Holder process, List<ExtentFlush> extents) implements Event {}

    /**
     * In-sync mirrors on a device were rolled back to an older state. Each mirror is marked as
     * rolled back only if its in-sync set still has the given version. The lease of its volume is
     * then freed and the lease epoch incremented, so that a takeover already in progress cannot put
     * the mirror back into service.
     */
    record MirrorsRolledBack(DeviceId device, List<InSyncMirror> mirrors) implements Event {}

    /**
     * The list of an extent's mirrors changed: a mirror was added, or mirrors were marked for
     * removal or were removed. This event never changes the in-sync set or its version.
     *
     * @param planVersion the version that the list of mirrors must currently have; it is then
     *     incremented
     * @param mirrors the new list of mirrors, which must contain all in-sync mirrors
     * @param retiring the mirrors to remove once enough others are in sync
     * @param expected if a mirror is added, the required value of the id counters
     * @param added the locations of the new mirrors
     */
    record MirrorsPlanned(
            ExtentId extent,
            long planVersion,
            List<MirrorId> mirrors,
            List<MirrorId> retiring,
            Counters expected,
            List<LocationRow> added)
            implements Event {}

    /**
     * An operator replaced an extent's in-sync set (guarantee P6; protocol.md, "Overrides"). The
     * lease is freed and its epoch incremented, which fences the previous lease holder.
     *
     * @param expected the lease that the volume must currently have; {@code made} has the epoch
     *     that follows it
     * @param made the record of the override. The in-sync set must still have the version in this
     *     record, the kept mirrors must belong to the extent, and no abandoned mirror may be
     *     reachable
     * @param needsSource whether the volume must still have its external source, without which the
     *     kept mirror may lack blocks
     */
    record Overridden(
            VolumeId volume,
            ExtentId extent,
            Lease expected,
            OverrideRecord made,
            boolean needsSource)
            implements Event {}

    /**
     * Moves of mirrors started. For each, a new mirror was placed and the old one marked as
     * retiring. A move ends with a {@link MirrorsPlanned} that removes one of the two.
     *
     * @param expected the required value of the id counters, from which the new ids were allocated
     */
    record MovesStarted(Counters expected, MirrorMove.Reason reason, List<Start> starts)
            implements Event {

        /**
         * The start of one move.
         *
         * @param planVersion the version that the extent's list of mirrors must currently have
         * @param added the location of the new mirror
         * @param bytes the estimated space of the mirror
         */
        public record Start(long planVersion, MirrorId from, LocationRow added, long bytes) {}
    }

    /** A device started or stopped draining. Precondition: it exists. */
    record DeviceDraining(DeviceId device, boolean draining) implements Event {}

    /** An operator enabled or disabled the balancer. */
    record BalancerSwitched(boolean enabled) implements Event {}

    /** A device became slow or recovered. Precondition: it exists, and its flag differs. */
    record DeviceSlowChanged(DeviceId device, boolean slow, String evidence) implements Event {}

    /** A server started or stopped draining. Precondition: it is registered. */
    record ServerDraining(ServerId server, boolean draining) implements Event {}

    /**
     * A server's maintenance window began, was renewed, expired or ended.
     *
     * @param expected the window that the server must currently have
     * @param others the servers that were in maintenance mode when the event was planned. The
     *     server enters maintenance mode only if no further server has done so since
     */
    record MaintenanceChanged(
            ServerId server,
            Optional<MaintenanceWindow> expected,
            Optional<MaintenanceWindow> next,
            List<ServerId> others)
            implements Event {}

    /**
     * A server was removed, which frees its leases and its name. Precondition: the server's row has
     * this nonce, its session has expired, and its devices have no mirrors.
     */
    record ServerRemoved(ServerId server, long nonce) implements Event {}

    /**
     * A device was removed. Precondition: it has failed, belongs to that server, and has no
     * mirrors.
     */
    record DeviceRemoved(ServerId server, DeviceId device) implements Event {}

    /** A class was assigned to a device. Precondition: the device belongs to that server. */
    record DeviceClassSet(
            ServerId server, DeviceId device, DeviceClass deviceClass, DeviceClass.Source source)
            implements Event {}

    /** An operator changed the settings. */
    record SettingsChanged(ClusterSettings settings) implements Event {}

    /**
     * A volume was renamed, and its coordinator must start a new epoch. Precondition: it has the
     * name {@code from}, and no other volume has or reserves {@code to}.
     *
     * @param release whether its old and former names are freed; no NBD client or backup job may
     *     then be using it
     */
    record VolumeRenamed(VolumeId volume, String from, String to, boolean release)
            implements Event {}

    /** A volume's labels changed. Precondition: it has the expected ones. */
    record VolumeLabelled(VolumeId volume, Map<String, String> expected, Map<String, String> next)
            implements Event {

        /** Copies and sorts the maps. */
        public VolumeLabelled {
            expected = Labels.sorted(expected);
            next = Labels.sorted(next);
        }
    }

    /**
     * An API token was created. It gets the next free id when the event is applied. Precondition:
     * its name and hash are unused, and the table is not full.
     */
    record TokenCreated(TokenRow token) implements Event {}

    /** An API token was renewed at this time, in ms since 1970. Precondition: it exists. */
    record TokenRenewed(long token, long atMillis) implements Event {}

    /** An API token was revoked. Precondition: it exists. */
    record TokenRevoked(long token) implements Event {}

    /**
     * A change was made with an API token. Preconditions, besides those of the change: the token
     * exists, the key has no receipt, the attempt is running, and the quota allows the change.
     *
     * @param atMillis the leader's clock when it checked the token, in ms since 1970
     * @param volumes the existing volumes that the command named, which must still be inside the
     *     token's prefix
     * @param volume the volume for the cluster event
     * @param text the text for the cluster event; empty to record none
     */
    record Delegated(
            long token,
            Optional<RequestKey> key,
            Optional<OperationAttempt> attempt,
            long atMillis,
            List<VolumeId> volumes,
            String volume,
            String text,
            Event change)
            implements Event {

        /** Returns a copy that wraps this change. */
        public Delegated with(Event other) {
            return new Delegated(token, key, attempt, atMillis, volumes, volume, text, other);
        }
    }

    /**
     * A request changed nothing, but needs a receipt, a cluster event or an audit record.
     * Precondition: the objects of its result exist.
     */
    record RequestRecorded(RequestResult result) implements Event {}

    /**
     * Inside {@link Delegated}: an attempt of an operation started. Precondition: it is the next
     * attempt, the previous one has failed or is interrupted, and the token may run another
     * operation.
     */
    record OperationStarted(StoredOperation operation) implements Event {}

    /** An operation made progress or ended. Precondition: the attempt is running. */
    record OperationUpdated(
            OperationAttempt attempt,
            OperationRow.State state,
            double progress,
            String result,
            Optional<ErrorCode> error,
            long atMillis)
            implements Event {}

    /**
     * A rewrite started, or a further attempt took over the volume's unfinished one.
     *
     * @param publicationChanges the change counter that the volume's publications must have
     */
    record RewriteStarted(RewriteRow row, long publicationChanges) implements Event {}

    /**
     * A rewrite reported its state. Precondition: this is its current attempt, and its newest
     * report.
     */
    record RewriteUpdated(VolumeId volume, UUID attempt, RewriteProgress progress, long atMillis)
            implements Event {}

    /** A rewrite ended. Precondition: this is its current attempt. */
    record RewriteEnded(VolumeId volume, UUID attempt, RewriteRow.End end) implements Event {}

    /**
     * A hold was placed or renewed. Precondition: the snapshot is not deleted, and a hold to renew
     * exists.
     */
    record SnapshotHeld(HoldRow row, boolean renewal) implements Event {}

    /** A hold was released. */
    record HoldReleased(UUID id) implements Event {}

    /**
     * A daemon reported its certificates. A row without any is removed.
     *
     * @param obsolete the daemons that are gone, whose rows are removed
     */
    record CertificatesReported(CertificateRow row, List<DaemonName> obsolete) implements Event {}

    /** A drill was requested. Precondition: the job exists, and its drills are in {@code epoch}. */
    record DrillRequested(long job, long epoch, long atMillis) implements Event {}

    /**
     * A drill started. Precondition: the previous one has ended, and the runner is registered and
     * has no other.
     */
    record DrillStarted(DrillRun run, long atMillis) implements Event {}

    /**
     * A drill got a temporary volume. Precondition: the drill runs, and the id counters are {@code
     * expected}. The event is never renumbered, so two drills cannot be granted the same space.
     *
     * @param reserved for each extent, the bytes that the restore writes
     */
    record DrillVolumeCreated(
            DrillRun run,
            Counters expected,
            VolumeRow volume,
            List<ExtentRow> extents,
            List<LocationRow> locations,
            List<Long> reserved)
            implements Event {}

    /**
     * A drill's temporary volume was deleted. Precondition: the drill runs, and has this volume.
     */
    record DrillVolumeDeleted(DrillRun run, VolumeId volume) implements Event {}

    /** A drill ended, and its temporary volume was deleted. Precondition: it runs. */
    record DrillEnded(DrillRun run, String failure, boolean damaged, long atMillis)
            implements Event {}

    /**
     * A selector was created with the next id, or the one with these labels and this purpose
     * changed.
     */
    record SelectorSet(Map<String, String> labels, ScheduleSettings settings) implements Event {
        /** Copies the labels. */
        public SelectorSet {
            labels = Labels.sorted(labels);
        }
    }

    /** A selector was removed. Precondition: it exists. */
    record SelectorRemoved(long id) implements Event {}

    /** A backup store was registered, or has new settings. */
    record StoreSet(StoreRow row) implements Event {}

    /** A receiver of notifications was added. */
    record ReceiverAdded(ReceiverRow row) implements Event {}

    /** A receiver was removed. */
    record ReceiverRemoved(String name, UUID id) implements Event {}

    /** An operator has asked for a test message. */
    record ReceiverTestRequested(String name, UUID id) implements Event {}

    /** The leader has sent a message to a receiver, or has failed to. */
    record DeliveryRecorded(String name, UUID id, Delivery delivery) implements Event {}

    /** A registered backup store was removed. */
    record StoreRemoved(String name, String keyId) implements Event {}

    /**
     * The verification of a store has a new row, or none. Precondition: the stored row has the
     * version before this one, and the runner of a running claim exists.
     */
    record VerificationChanged(VerificationRow row, boolean removed) implements Event {}

    /** An interval of the history has ended. Precondition: it is not recorded. */
    record LoadRecorded(HistoryRow row) implements Event {}

    /**
     * The derived schedules of some volumes were created, changed or removed. New schedules get the
     * next ids.
     *
     * @param revision a precondition: the number of selector events so far
     * @param scanPosition the id of the next volume to compare with the selectors; 0 if none is
     *     left
     */
    record SelectorsApplied(long revision, long atMillis, List<Change> changes, long scanPosition)
            implements Event {

        /**
         * The new assignments of a volume. Derived schedules that they lack are removed.
         *
         * @param version the volume's number in the queue of changed volumes, or 0. If it has
         *     another one now, this change is skipped
         */
        public record Change(VolumeId volume, long version, List<Planned> assignments) {}

        /**
         * An assignment.
         *
         * @param settings present if its schedule is to be changed or, if it has none, created
         */
        public record Planned(Assignment assignment, Optional<ScheduleSettings> settings) {}
    }

    /** An attempt of an operation was asked to stop. Precondition: it is running. */
    record OperationCancelled(OperationAttempt attempt, long atMillis) implements Event {}

    /** A backup job was protected from tenants. Precondition: it exists. */
    record JobProtected(long job) implements Event {}

    /** A change with a further precondition: a volume still has this version. */
    record Conditional(VolumeVersion expected, Event change) implements Event {}

    /**
     * A snapshot's labels changed. Precondition: it is not deleted, and has the expected labels.
     */
    record SnapshotLabelled(Map<String, String> expected, SnapshotLabels next) implements Event {
        /** Copies and sorts the labels. */
        public SnapshotLabelled {
            expected = Labels.sorted(expected);
        }
    }

    /** A remote was added, changed or removed. Precondition: its row is the expected one. */
    record RemoteChanged(String name, Optional<RemoteRow> expected, Optional<RemoteRow> next)
            implements Event {}

    /**
     * A replication group was created or changed. Precondition: its row has the previous version,
     * its volumes allow the change, and their lossy activations add up to {@code losses}.
     */
    record ReplicationChanged(ReplicationRow row, long losses) implements Event {}

    /**
     * Points of a replication group were dropped to free space. Precondition: that of the change.
     *
     * @param text the text of the cluster event
     */
    record PointsDropped(ReplicationChanged change, String text) implements Event {}

    /** A replication group was deleted. Precondition: it has this id and version. */
    record ReplicationDeleted(String name, UUID id, long version, boolean volumes)
            implements Event {}

    /** An epoch of a replicated volume has ended. Precondition: the volume is in a group. */
    record IdleRecorded(VolumeId volume, long epoch, long seqs) implements Event {}

    /**
     * A volume was deleted, and is kept until it expires. If it is kept already, its snapshots were
     * deleted too. Preconditions: those of {@code deletion}.
     */
    record VolumeSoftDeleted(VolumeDeleted deletion, long atMillis, long expiresMillis)
            implements Event {}

    /**
     * A deleted volume came back. Precondition: it is kept since that time, and no other volume has
     * or reserves the name.
     */
    record VolumeUndeleted(VolumeId volume, long deletedMillis, String name, long atMillis)
            implements Event {}

    /** The deletion of a volume became permanent. Precondition: it is kept since that time. */
    record VolumePurged(VolumeId volume, long deletedMillis, String reason) implements Event {}

    /**
     * A volume's settings changed together. Precondition: it is not deleted, and has the expected
     * policy, labels and row of settings.
     */
    record VolumeSettingsChanged(
            VolumeConfigured policy,
            VolumeLabelled labels,
            Map<String, String> expected,
            Map<String, String> next)
            implements Event {}

    /** A volume was created with a row of settings. */
    record CreatedWithSettings(VolumeCreated creation, Map<String, String> settings)
            implements Event {}

    /** A volume was created that reads from an external source. */
    record CreatedFromSource(Event creation, SourceRow row) implements Event {}

    /** The row of a source was replaced or removed, if it still has this version. */
    record SourceChanged(VolumeId volume, long version, Optional<SourceRow> next)
            implements Event {}

    /** A volume stopped reading from its source. What it had not copied now reads as zeros. */
    record SourceAbandoned(VolumeId volume) implements Event {}

    /** The cluster's settings for deletion were replaced. No precondition. */
    record DeletionConfigured(DeletionSettings settings) implements Event {}

    /** The row was replaced. Precondition: the stored one has the preceding version. */
    record EncryptionConfigured(EncryptionRow row) implements Event {}

    /**
     * Like {@link ReplicationChanged}, but the volumes may change, and every promotion keeps the
     * points.
     */
    record ReplicationRevised(ReplicationRow row, long losses) implements Event {}

    /**
     * The other cluster of a group has told its settings, or the period that it keeps as the
     * replica.
     */
    record PeerSettingsRecorded(
            String name, UUID id, GroupSettings settings, Optional<Period> every)
            implements Event {}

    /** A replica was renamed between two transfers, and its old names were freed. */
    record ReplicaRenamed(VolumeId volume, String from, String to) implements Event {}

    /** The row of an NVMe host's key was added, changed or removed. */
    record HostKeyChanged(String host, Optional<HostKeyRow> expected, Optional<HostKeyRow> next)
            implements Event {}

    /** A volume has adopted an identity. */
    record IdentityAdopted(IdentityRow row) implements Event {}

    /**
     * The list of machines was replaced.
     *
     * @param expected the version that the tables must have; 0 for none
     * @param token the token that a machine has joined with, which must still exist
     * @param text describes the change
     */
    record MachinesChanged(
            long expected, MachineList list, Optional<JoinTokenRow> token, String text)
            implements Event {}

    /**
     * Join tokens were created or deleted.
     *
     * @param removed the rows as they must still be
     */
    record JoinTokensChanged(Optional<JoinTokenRow> added, List<JoinTokenRow> removed, String text)
            implements Event {}

    /** Secrets were encrypted with another sealing key. Precondition: they are as expected. */
    record SecretsResealed(List<SealedSecret> expected, List<SealedSecret> next) implements Event {}

    /** Requests are no longer recognized when they are repeated. */
    record RequestsExpired(List<UUID> requests) implements Event {}
}
