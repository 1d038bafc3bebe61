package io.ashlar.metadata.api;

import io.ashlar.common.config.CertificateExpiry;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.IdentityRow;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SealedSecret;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.UnlistedMirror;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeVersion;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.ReplicationStatus;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * A request to change the mapping tables. The leader validates each command, and replicates the
 * resulting change as an event in the Raft log.
 *
 * <p>Every command is idempotent, so a caller that does not know the outcome may send it again. A
 * repeated command gets either the original answer or a {@code CONFLICT}, and never takes effect
 * twice.
 */
public sealed interface Command {

    /**
     * Creates a volume that reads as zeros.
     *
     * @param request an idempotency key chosen by the caller: repeating it creates no second volume
     * @param extentBytes the extent size; 0 for the default of 16 GiB
     * @param blockBytes the logical block size for NVMe hosts, 512 or 4096
     * @param labels the volume's first labels
     * @param settings those that its row cannot hold, by the key of their {@code VolumeSetting}
     */
    record CreateVolume(
            UUID request,
            String name,
            long sizeBytes,
            long extentBytes,
            VolumePolicy policy,
            int blockBytes,
            Map<String, String> labels,
            Map<String, String> settings)
            implements Command {

        /** Copies and sorts the maps. */
        public CreateVolume {
            labels = Labels.sorted(labels);
            settings = Labels.sorted(settings);
        }

        /** Creates a command with the default block size, and without labels or settings. */
        public CreateVolume(
                UUID request, String name, long sizeBytes, long extentBytes, VolumePolicy policy) {
            this(
                    request,
                    name,
                    sizeBytes,
                    extentBytes,
                    policy,
                    VolumeRow.DEFAULT_BLOCK_BYTES,
                    Map.of(),
                    Map.of());
        }

        /** Returns a copy with these labels. */
        public CreateVolume withLabels(Map<String, String> next) {
            return Copy.of(CreateVolume.class, this).with(CreateVolume::labels, next).build();
        }

        /** Returns a copy with these settings. */
        public CreateVolume withSettings(Map<String, String> next) {
            return Copy.of(CreateVolume.class, this).with(CreateVolume::settings, next).build();
        }
    }

    /**
     * Grows a volume; the new bytes read as zeros. Volumes never shrink. The coordinator starts a
     * new epoch within a second or two, without errors for its clients. Clients that attach after
     * that see the new size.
     *
     * @param sizeBytes the new total size, a multiple of 512; if it equals the current size,
     *     nothing changes
     */
    record GrowVolume(VolumeId volume, long sizeBytes) implements Command {}

    /**
     * Changes a volume's policy: its number of mirrors, its rate limits, or the master key that
     * wraps its encryption key. The coordinator then starts a new epoch, without errors for its
     * clients. A change of only the master key needs no new epoch. Answered with {@code Volume}.
     *
     * @param expected the policy that the caller last read; the answer is {@code CONFLICT} if the
     *     policy has changed since
     */
    record ConfigureVolume(VolumeId volume, VolumePolicy expected, VolumePolicy next)
            implements Command {}

    /**
     * Publishes a volume to a node, which grants that client machine access to it. A published
     * volume may be used only by the nodes that it is published to. A client that attached earlier
     * may keep working until another client attaches under the new publication. Answered with
     * {@code Volume}, whose row contains the publication.
     *
     * @param volume a volume's name, or {@code VOLUME@SNAPSHOT}. A snapshot can be published only
     *     to NVMe hosts, and its publications are always read-only and shared
     * @param node any name that is unique among the nodes that use volumes. A name that starts with
     *     {@code nqn.} is that of an NVMe host
     * @param shared whether other nodes that also ask for sharing may use the volume at the same
     *     time
     * @param requireAuthentication if present, whether the NVMe host must authenticate. An existing
     *     publication is then changed, and keeps its subsystem NQN
     * @param only whether to end all other publications in the same step
     */
    record PublishVolume(
            String volume,
            String node,
            boolean readOnly,
            boolean shared,
            Optional<Boolean> requireAuthentication,
            boolean only)
            implements Command {

        /** Creates a command that changes no existing publication. */
        public PublishVolume(String volume, String node, boolean readOnly, boolean shared) {
            this(volume, node, readOnly, shared, Optional.empty(), false);
        }
    }

    /**
     * Revokes a node's access to a volume, or that of all nodes if {@code node} is empty.
     *
     * @param volume a volume's name, or {@code VOLUME@SNAPSHOT}
     * @param number the number of the publication to revoke, which keeps a delayed command from
     *     revoking a later publication for the same node; 0 matches any number
     */
    record UnpublishVolume(String volume, String node, long number) implements Command {}

    /**
     * Publishes a volume to an opener, and ends the publications of the openers that it succeeds.
     * It is refused with {@code IN_USE} if the volume is published to another, and with {@code
     * CONFLICT} while clients without a publication are attached. Answered with {@code Volume}.
     *
     * @param migration whether the opener is the destination of a live migration, which may join
     *     the source as a second owner
     */
    record TakeVolume(VolumeId volume, Opener opener, boolean migration) implements Command {}

    /**
     * Records a step of the freeze for a snapshot. It is refused with {@code CONFLICT} if the
     * snapshot is not at the step before.
     *
     * @param failure why the snapshot is only crash-consistent; empty if that needs no notice
     */
    record RecordFreeze(VolumeId volume, SnapshotId snapshot, Consistency next, String failure)
            implements Command {}

    /**
     * Deletes a volume. Its servers delete its mirrors once the cluster's undelete period has
     * passed.
     *
     * @param force whether to delete the volume even if a live coordinator holds its lease, or it
     *     is published to a node
     * @param snapshots whether to delete its snapshots too; if false, the command is refused for a
     *     volume that has snapshots, unless they are kept
     * @param keepSnapshots whether its snapshots outlive it. They can then still be read, cloned
     *     and deleted, and the volume's name is reserved until the last of them is deleted
     * @param expected the id that the volume must have; the command is refused with {@code
     *     CONFLICT} if another volume has taken the name
     * @param permanent whether to skip the undelete period
     */
    record DeleteVolume(
            String name,
            boolean force,
            boolean snapshots,
            boolean keepSnapshots,
            Optional<VolumeId> expected,
            boolean permanent)
            implements Command {

        /** Creates a command that deletes whichever volume has the name. */
        public DeleteVolume(String name, boolean force, boolean snapshots, boolean keepSnapshots) {
            this(name, force, snapshots, keepSnapshots, Optional.empty(), false);
        }

        /** Creates a command that keeps no snapshots. */
        public DeleteVolume(String name, boolean force, boolean snapshots) {
            this(name, force, snapshots, false);
        }

        /** Creates a command that is refused if the volume has snapshots. */
        public DeleteVolume(String name, boolean force) {
            this(name, force, false);
        }

        /** Returns a copy that deletes only the volume with this id. */
        public DeleteVolume expecting(VolumeId id) {
            return new DeleteVolume(
                    name, force, snapshots, keepSnapshots, Optional.of(id), permanent);
        }

        /** Returns a copy that skips the undelete period. */
        public DeleteVolume permanently() {
            return new DeleteVolume(name, force, snapshots, keepSnapshots, expected, true);
        }
    }

    /**
     * Requests snapshots of volumes. Each snapshot is first recorded as planned. The volume's
     * coordinator takes it within about a second, and {@code SnapshotRow.taken} then returns true.
     * Answered with {@code Snapshots}.
     *
     * @param request an idempotency key chosen by the caller: repeating it plans no further
     *     snapshots
     * @param atMillis the caller's clock, in ms since 1970; for display only
     * @param together whether the snapshots form a group: all show the same instant, and either all
     *     or none are taken
     */
    record PlanSnapshots(
            UUID request, List<WantedSnapshot> snapshots, long atMillis, boolean together)
            implements Command {

        /** Copies the list. */
        public PlanSnapshots {
            snapshots = List.copyOf(snapshots);
        }
    }

    /** The volume and the name of a snapshot to create. */
    record WantedSnapshot(String volume, String name) {}

    /**
     * A coordinator reports that a snapshot is durable on every required mirror.
     *
     * @param epoch the lease epoch in which it was taken
     * @param cuts the snapshot point in each extent
     */
    record SnapshotTaken(VolumeId volume, SnapshotId snapshot, long epoch, List<ExtentCut> cuts)
            implements Command {

        /** Copies the list. */
        public SnapshotTaken {
            cuts = List.copyOf(cuts);
        }
    }

    /**
     * A coordinator reports its progress on a snapshot that belongs to a group. Answered with the
     * group's snapshots, or with {@code NOT_FOUND} if the group was abandoned.
     *
     * @param epoch the coordinator's lease epoch
     * @param stage the stage that the coordinator has reached: {@code READY} to take the snapshot,
     *     or {@code HOLDING} back writes
     */
    record AdvanceSnapshot(
            VolumeId volume, SnapshotId snapshot, long epoch, SnapshotGroup.Stage stage)
            implements Command {}

    /**
     * Abandons a snapshot that cannot be taken, and the others in its group.
     *
     * @param reason the explanation that is shown to operators
     */
    record GiveUpSnapshot(VolumeId volume, SnapshotId snapshot, String reason) implements Command {}

    /**
     * Creates a schedule, or changes the one that these volumes have for the same {@linkplain
     * ScheduleSettings#purpose purpose}. Answered with {@code Schedules} for snapshots, and with
     * {@code Jobs} for backups.
     *
     * @param atMillis the caller's clock, in ms since 1970, from which a new backup schedule's age
     *     counts
     */
    record SetSchedule(List<String> volumes, ScheduleSettings settings, long atMillis)
            implements Command {

        /** Copies the list. */
        public SetSchedule {
            volumes = List.copyOf(volumes);
        }
    }

    /**
     * Removes a snapshot schedule.
     *
     * @param snapshots whether to delete the snapshots that the schedule created, too
     */
    record RemoveSchedule(long schedule, boolean snapshots) implements Command {}

    /**
     * Internal to the leader: plans the snapshots of a schedule that is due.
     *
     * @param moment the due time, in ms since 1970
     * @param now the leader's clock, in ms since 1970
     */
    record FireSchedule(long schedule, long moment, long now) implements Command {}

    /**
     * Internal to the leader: deletes a snapshot that a schedule created.
     *
     * @param device the nearly full device on which the deletion is to free space; empty if the
     *     snapshot is deleted because the schedule has enough newer ones
     */
    record ExpireSnapshot(VolumeId volume, SnapshotId snapshot, String device) implements Command {}

    /**
     * Removes a backup job and its temporary snapshots, even during a run. Succeeds if the job does
     * not exist.
     */
    record RemoveJob(long job) implements Command {}

    /**
     * Requests that a backup job run now, without waiting for its due time.
     *
     * @param epoch the job's epoch (its count of attempts) as the caller last read it; if a later
     *     attempt has already started, that attempt satisfies the request
     */
    record RequestJob(long job, long epoch) implements Command {}

    /**
     * Internal to the leader: starts a run of a backup job. It increments the job's epoch, assigns
     * the job to an idle runner, and plans the snapshots to back up.
     *
     * @param epoch the epoch of the job's last run
     * @param now the leader's clock, in ms since 1970
     */
    record StartJob(long job, long epoch, long runner, long now) implements Command {}

    /**
     * A runner reports that a run of a backup job has ended. The run's remaining snapshots are
     * deleted. Refused with {@code FENCED} if the job is in another epoch.
     *
     * @param complete whether all backups are stored; otherwise the run is retried
     * @param failure the error message; empty if there was no error
     */
    record EndJob(long job, long epoch, boolean complete, String failure) implements Command {}

    /**
     * Records a stored backup as the last good backup of its volume, unless a backup of a later
     * snapshot is already recorded. If a job made the backup, the job's temporary snapshot of the
     * volume is deleted.
     *
     * @param job the id of the job that made the backup; 0 for a manual backup
     * @param epoch the epoch of that job's run; the answer is {@code FENCED} if that run has ended
     */
    record RecordBackup(BackupRow backup, long job, long epoch) implements Command {}

    /**
     * Removes the record of a volume's last good backup in a store, if it is of this snapshot.
     *
     * @param previous the newest backup that is left in that store, which takes its place
     */
    record ForgetBackup(
            VolumeId volume, String store, SnapshotId snapshot, Optional<BackupRow> previous)
            implements Command {}

    /**
     * Starts the session of a runner, which is a process that runs backup jobs.
     *
     * @param runner a positive id chosen by the process
     */
    record RegisterRunner(long runner, String name) implements Command {}

    /**
     * Ends a runner's session. If it was running a backup job, that job's snapshots are deleted and
     * the job is retried.
     *
     * @param expired true if the runner's heartbeats have stopped, false if it is shutting down
     */
    record RemoveRunner(long runner, boolean expired) implements Command {}

    /**
     * Creates a clone of a snapshot, without copying data. Answered with {@code Volume}.
     *
     * @param request an idempotency key chosen by the caller: repeating it creates no second volume
     * @param volume the name of the snapshot's volume
     * @param name the name of the clone
     * @param sizeBytes the size of the clone, or 0 to use the snapshot's size; bytes beyond the
     *     snapshot's size read as zeros
     * @param labels the clone's first labels; it inherits none
     * @param settings as for {@link CreateVolume}; they replace those that it would inherit
     */
    record CloneSnapshot(
            UUID request,
            String volume,
            String snapshot,
            String name,
            long sizeBytes,
            VolumePolicy policy,
            Map<String, String> labels,
            Map<String, String> settings)
            implements Command {

        /** Copies and sorts the maps. */
        public CloneSnapshot {
            labels = Labels.sorted(labels);
            settings = Labels.sorted(settings);
        }

        /** Creates a command for a clone without labels or settings of its own. */
        public CloneSnapshot(
                UUID request,
                String volume,
                String snapshot,
                String name,
                long sizeBytes,
                VolumePolicy policy) {
            this(request, volume, snapshot, name, sizeBytes, policy, Map.of(), Map.of());
        }

        /** Returns a copy with these labels. */
        public CloneSnapshot withLabels(Map<String, String> next) {
            return Copy.of(CloneSnapshot.class, this).with(CloneSnapshot::labels, next).build();
        }

        /** Returns a copy with these settings. */
        public CloneSnapshot withSettings(Map<String, String> next) {
            return Copy.of(CloneSnapshot.class, this).with(CloneSnapshot::settings, next).build();
        }
    }

    /**
     * A coordinator reports that a clone has durably copied all data from its parent snapshot.
     *
     * @param epoch the lease epoch in which the data was copied
     */
    record OriginCopied(VolumeId volume, long epoch) implements Command {}

    /**
     * Asks a clone to copy its parent's data in the background, and then to drop the parent. Does
     * nothing to a volume without a parent.
     */
    record FlattenVolume(VolumeId volume) implements Command {}

    /**
     * A coordinator reports that it has durably trimmed a deleted volume, whose snapshots are kept
     * for clones.
     */
    record RecordTrimmed(VolumeId volume) implements Command {}

    /**
     * Deletes a snapshot. Devices reclaim its space in the background. If it has clones, its data
     * stays until they have copied it.
     */
    record DeleteSnapshot(String volume, String name) implements Command {}

    /**
     * Registers a server process with its addresses and devices, and starts its session. Leases
     * that earlier processes of the same server still hold can then be granted again.
     *
     * @param level the {@linkplain ClusterVersion#serverLevel level} of the server's release; 0
     *     before 0.4.0
     */
    record RegisterServer(
            ServerId server,
            UUID identity,
            long nonce,
            String zone,
            HostPort peerAddress,
            HostPort nbdAddress,
            List<OfferedDevice> devices,
            int level)
            implements Command {

        /** Registers a server of this release. */
        public RegisterServer(
                ServerId server,
                UUID identity,
                long nonce,
                String zone,
                HostPort peerAddress,
                HostPort nbdAddress,
                List<OfferedDevice> devices) {
            this(
                    server,
                    identity,
                    nonce,
                    zone,
                    peerAddress,
                    nbdAddress,
                    devices,
                    ClusterVersion.LATEST.serverLevel());
        }
    }

    /**
     * Records where a server accepts NVMe hosts. The server gets a slot, and keeps it until it
     * stops listening for NVMe or is removed. This is separate from {@link RegisterServer}, so that
     * a server can register with metadata peers that do not support NVMe.
     *
     * @param process the server's registered process
     * @param address the address to which hosts connect; empty if the server does not listen
     */
    record AdvertiseNvme(Holder process, Optional<HostPort> address) implements Command {}

    /**
     * A device as its server describes it when it registers.
     *
     * @param generation the generation stored on the device, which increases with each start of the
     *     server; it must not be older than the one in the tables
     */
    record OfferedDevice(
            DeviceId id, String path, long capacityBytes, DeviceGeneration generation) {
        /** Creates a device without a generation. */
        public OfferedDevice(DeviceId id, String path, long capacityBytes) {
            this(id, path, capacityBytes, DeviceGeneration.NONE);
        }
    }

    /**
     * Records the position up to which each of the given extents is flushed. A report that advances
     * no position is ignored.
     */
    record RecordFlushes(List<ExtentFlush> flushes) implements Command {
        /** Copies the list. */
        public RecordFlushes {
            flushes = List.copyOf(flushes);
        }
    }

    /**
     * Records that in-sync mirrors were rolled back to an older state, and ends the leases of their
     * volumes. A mirror is ignored if its in-sync set has changed since the server obtained it from
     * {@code ListInSyncMirrors}.
     *
     * @param process the registered process of the server that has the device
     * @param mirrors the rolled-back mirrors, as {@code ListInSyncMirrors} returned them
     */
    record ReportRollback(Holder process, DeviceId device, List<InSyncMirror> mirrors)
            implements Command {
        /** Copies the list. */
        public ReportRollback {
            mirrors = List.copyOf(mirrors);
        }
    }

    /**
     * Lists a former mirror again as out of sync, so that an override can promote it. It is refused
     * while the extent has a reachable in-sync mirror.
     *
     * @param process the registered process of the server that has the mirror
     */
    record RelistMirror(Holder process, UnlistedMirror mirror) implements Command {}

    /** Records that a device has failed, or is online again. */
    record ReportDevice(ServerId server, DeviceId device, boolean failed) implements Command {}

    /**
     * Marks a device as slow, or clears the mark. The leader issues it.
     *
     * @param evidence the measured latencies, for the cluster event
     */
    record SetDeviceSlow(DeviceId device, boolean slow, String evidence) implements Command {}

    /**
     * Acquires a volume's lease in the next epoch. The lease is granted if it is free, if its
     * holder's session has expired, if its holder's server has restarted, or if {@code force} is
     * set. A caller that already holds the lease gets its existing grant again. In all other cases
     * the answer is {@code HELD}.
     */
    record AcquireLease(VolumeId volume, Holder holder, boolean force) implements Command {}

    /** Releases a lease, so that another server need not wait for the session to expire. */
    record ReleaseLease(VolumeId volume, Holder holder, long epoch) implements Command {}

    /** Changes the in-sync sets of extents whose leases the caller holds. */
    record ChangeMembers(List<MemberChange> changes) implements Command {

        /** Copies the list. */
        public ChangeMembers {
            changes = List.copyOf(changes);
        }
    }

    /**
     * A compare-and-set on one extent's in-sync set. It succeeds or fails independently of the
     * other changes in its batch. It is applied only if the volume's lease epoch and the set's
     * version match. That rejects a delayed proposal from a replaced coordinator (hazard H2 in
     * protocol.md). The log stores it unchanged.
     */
    sealed interface MemberChange {

        /** The extent to change. */
        ExtentId extent();

        /** The caller's lease epoch. */
        long epoch();

        /** The version that the in-sync set must have. */
        long setVersion();
    }

    /**
     * Completes a new coordinator's takeover of an extent. It records the mirrors that stay in
     * sync, and the first sequence number of the new epoch.
     *
     * @param keep a non-empty subset of the in-sync set, without duplicates
     * @param lossy whether unflushed writes may have been lost (guarantee P5 in protocol.md)
     */
    record Activate(
            ExtentId extent,
            long epoch,
            long setVersion,
            List<MirrorId> keep,
            long firstSeq,
            boolean lossy)
            implements MemberChange {}

    /** Removes a mirror that missed a write from the in-sync set, unless it is the last member. */
    record RemoveMember(ExtentId extent, long epoch, long setVersion, MirrorId mirror)
            implements MemberChange {}

    /** Adds a resynced mirror of the extent to its in-sync set. */
    record AddMember(ExtentId extent, long epoch, long setVersion, MirrorId mirror)
            implements MemberChange {}

    /**
     * Records that clients were told about the loss of unflushed writes (guarantee P5 in
     * protocol.md). The in-sync set and its version do not change.
     *
     * @param losses the number of losses that clients were told about. Each takeover that may have
     *     lost writes (a lossy activation) counts as one. It must exceed the recorded number, but
     *     not that of the extent's lossy activations
     * @param publication the publication whose client was told; 0 for all clients
     */
    record RecordLossTold(
            ExtentId extent, long epoch, long setVersion, long losses, long publication)
            implements MemberChange {}

    /**
     * Declares a mirror authoritative at an operator's request, after the mirrors with the extent's
     * last writes are permanently lost (guarantee P6 in protocol.md). The command is refused if the
     * extent can be served without an override. It ends the volume's lease, so a coordinator that
     * is still waiting for the lost mirrors must acquire a new one.
     *
     * @param setVersion the version of the in-sync set that the operator saw
     * @param mirror the mirror to promote; if it is already in sync, the other reachable in-sync
     *     mirrors stay in the set too
     * @param operator the operator's name, 1 to 64 characters
     * @param reason the operator's reason, 1 to 256 characters
     * @param atMillis the operator's clock, in ms since 1970; for display only
     */
    record OverrideInSync(
            ExtentId extent,
            long setVersion,
            MirrorId mirror,
            String operator,
            String reason,
            long atMillis,
            Loss accepted)
            implements Command {

        /** The most that an override may lose. */
        public enum Loss {
            /**
             * The mirror must be in sync, and every mirror that is kept must have been checked for
             * a rollback.
             */
            UNFLUSHED_WRITES,
            /** The mirror may be out of date, but must not lack blocks altogether. */
            FLUSHED_WRITES,
            /**
             * Blocks that the mirror lacks read as zeros, or from the parent of a clone. A mirror
             * that does not exist is created empty.
             */
            MISSING_BLOCKS
        }

        /** Returns a copy that accepts this loss. */
        public OverrideInSync accepting(Loss loss) {
            return Copy.of(OverrideInSync.class, this).with(OverrideInSync::accepted, loss).build();
        }
    }

    /** Internal to the leader: ends a server's session. */
    record ExpireServer(ServerId server, long nonce) implements Command {}

    /**
     * Internal to the leader: restores the session of an expired process that sends heartbeats
     * again.
     */
    record ReturnServer(ServerId server, long nonce) implements Command {}

    /** Internal to the first leader: sets the cluster's id, once. */
    record FormCluster(ClusterId cluster) implements Command {}

    /**
     * Raises the cluster version to the leader's, after which the upgrade cannot be rolled back. It
     * is refused while a metadata peer or server runs an older release, or is unreachable.
     *
     * @param force whether to accept unreachable processes
     */
    record FinalizeUpgrade(boolean force) implements Command {}

    /**
     * Starts or stops moving all mirrors off a server.
     *
     * @param force whether to start even if the server has the last path of an NVMe host, which is
     *     otherwise refused with {@code CONFLICT}
     */
    record DrainServer(ServerId server, boolean draining, boolean force) implements Command {

        /** Creates a command that is not forced. */
        public DrainServer(ServerId server, boolean draining) {
            this(server, draining, false);
        }
    }

    /**
     * Puts a server into maintenance mode. Refused with {@code CONFLICT} if its volumes would keep
     * too few copies without it, or an NVMe host no path. If the server is in maintenance mode
     * already, the window is renewed without that check, so that a repeated command succeeds.
     *
     * @param duration the time from now after which maintenance mode expires
     */
    record EnterMaintenance(ServerId server, Duration duration, MaintenanceWindow.Check check)
            implements Command {}

    /** Ends a server's maintenance window, expired or not. Succeeds if it has none. */
    record ExitMaintenance(ServerId server) implements Command {}

    /** Internal to the leader: marks the maintenance window that ends at this time as expired. */
    record ExpireMaintenance(ServerId server, long untilMillis) implements Command {}

    /**
     * Removes a server permanently, which frees its name. Refused while it is alive or has mirrors.
     *
     * @param force whether to remove it even if it had the last path of an NVMe host
     */
    record RemoveServer(ServerId server, boolean force) implements Command {}

    /** Removes a failed device. Refused while it has mirrors. */
    record RemoveDevice(ServerId server, DeviceId device) implements Command {}

    /**
     * Assigns a class to a device. An operator's change is refused if a mirror that needs the
     * current class would have no other device.
     */
    record SetDeviceClass(
            ServerId server, DeviceId device, DeviceClass deviceClass, DeviceClass.Source source)
            implements Command {}

    /** Replaces the cluster's settings. */
    record Configure(ClusterSettings settings) implements Command {}

    /** Enables or disables the balancer. Moves that are in progress continue. */
    record SwitchBalancer(boolean enabled) implements Command {}

    /**
     * Starts or stops moving all mirrors off a device. Starting is refused unless other devices can
     * take them all.
     */
    record DrainDevice(ServerId server, DeviceId device, boolean draining) implements Command {}

    /**
     * Starts to move mirrors to other devices. If one of them cannot move, none does.
     *
     * @param mirrors 1 to 4,096 mirrors of distinct extents
     * @param targets the devices among which the leader chooses a target for each mirror
     */
    record MoveMirrors(List<MirrorId> mirrors, List<DeviceId> targets, MirrorMove.Reason reason)
            implements Command {

        /** Copies the lists. */
        public MoveMirrors {
            mirrors = List.copyOf(mirrors);
            targets = List.copyOf(targets);
        }
    }

    /**
     * Internal to the leader: changes the list of an extent's mirrors.
     *
     * @param planVersion the version that the list of mirrors must currently have, for
     *     compare-and-set
     * @param mirrors the existing mirrors to keep, in order and including the retiring ones
     * @param retiring the mirrors to remove once enough others are in sync
     * @param addOn the device on which to place a new mirror, which is appended to the list; empty
     *     to add none
     */
    record PlanMirrors(
            ExtentId extent,
            long planVersion,
            List<MirrorId> mirrors,
            List<MirrorId> retiring,
            Optional<DeviceId> addOn)
            implements Command {

        /** Copies the lists. */
        public PlanMirrors {
            mirrors = List.copyOf(mirrors);
            retiring = List.copyOf(retiring);
        }
    }

    /**
     * Renames a volume, which keeps its id. If NBD clients may know the old name, it stays reserved
     * as a former name, under which they still reach the volume. Answered with {@code Volume}.
     *
     * @param newName the new name, which may equal the current one
     * @param force whether to free the old name and all former names instead. This is refused while
     *     NBD clients or a backup job may be using the volume
     */
    record RenameVolume(String name, String newName, boolean force) implements Command {}

    /**
     * Sets some labels of a volume and removes others. Answered with {@code Volume}.
     *
     * @param remove the keys to remove, which need not exist
     */
    record SetLabels(String volume, Map<String, String> set, Set<String> remove)
            implements Command {

        /** Copies and sorts the collections. */
        public SetLabels {
            set = Labels.sorted(set);
            remove = Collections.unmodifiableSet(new TreeSet<>(Set.copyOf(remove)));
        }
    }

    /**
     * Creates an API token. Answered with {@code Tokens}, also if it is repeated with the same
     * hash.
     *
     * @param hash the SHA-256 of the secret, in lower-case hex
     * @param lifetime the time until it expires, at most 3,650 days
     * @param storage the limits on what its volumes store
     */
    record CreateToken(
            String name,
            String hash,
            Role role,
            String prefix,
            Quota quota,
            Duration lifetime,
            StorageQuota storage)
            implements Command {}

    /**
     * Makes an API token valid for its lifetime from now on, if that is due. Answered with {@code
     * Tokens}.
     *
     * @param force also renews a token that has expired, or that its use does not renew yet
     */
    record RenewToken(String name, boolean force) implements Command {}

    /** Removes an API token, with its receipts and operations. */
    record RevokeToken(String name) implements Command {}

    /**
     * Runs a command with the rights of an API token, and gets that command's answer. The token's
     * role, prefix and quota are checked atomically with the change: the answer is {@code DENIED}
     * or {@code OVER_QUOTA} if they do not allow it.
     *
     * @param token the token's id
     * @param key if present, a repetition has no effect and is answered from the current rows. It
     *     is ignored for {@link StartOperation}, whose id serves that purpose
     * @param attempt if present, the answer is {@code FENCED} unless that attempt is running
     * @param source the IP address of the token's holder, for the audit log
     */
    record OnBehalf(
            long token,
            Optional<RequestKey> key,
            Optional<OperationAttempt> attempt,
            Command command,
            String source)
            implements Command {
        /** Creates a command whose source is that of its sender. */
        public OnBehalf(
                long token,
                Optional<RequestKey> key,
                Optional<OperationAttempt> attempt,
                Command command) {
            this(token, key, attempt, command, "");
        }
    }

    /**
     * Only inside {@link OnBehalf}: records a cluster event for a request that changes no table.
     *
     * @param text one line of at most 500 characters that says what the token did
     */
    record RecordRequest(String volume, String text) implements Command {}

    /**
     * Only inside {@link OnBehalf}: starts a new operation, or the next attempt of one that failed
     * or was interrupted. Otherwise it changes nothing. Answered with {@code Operations}.
     *
     * @param kind a name for what it does, such as {@code restore}
     * @param starter a random id, the same only when the command is sent again after a lost reply
     * @param createsVolume whether the operation creates its volume if none has the name
     */
    record StartOperation(
            UUID id,
            long fingerprint,
            String kind,
            String volume,
            UUID starter,
            boolean createsVolume,
            Optional<OperationRow.Details> details)
            implements Command {}

    /**
     * Reports the progress or the end of an operation. Refused with {@code FENCED} if that attempt
     * is not running, unless it has already ended in this state.
     */
    record UpdateOperation(
            OperationAttempt attempt,
            OperationRow.State state,
            double progress,
            String result,
            Optional<ErrorCode> error)
            implements Command {}

    /**
     * Starts a rewrite, or a further attempt of the volume's unfinished one. From then on, only
     * this attempt can attach the volume. Answered with {@code Rewrites}; {@code HELD} if another
     * attempt still runs.
     *
     * @param publicationChanges the change counter of the volume's publications, as the caller read
     *     it together with any unfinished rewrite
     * @param force whether to take over from an attempt that still runs, or from an imported row
     */
    record StartRewrite(RewriteRow row, long publicationChanges, boolean force)
            implements Command {}

    /**
     * Reports the state of a rewrite's attempt, and serves as its heartbeat. Refused with {@code
     * FENCED} if that is not the current attempt.
     *
     * @param required for each extent, the bytes that the devices must have room for; empty for no
     *     check. The answer is {@code NO_SPACE} if they do not
     */
    record UpdateRewrite(
            VolumeId volume, UUID attempt, RewriteProgress progress, List<Long> required)
            implements Command {
        /** Copies the list. */
        public UpdateRewrite {
            required = List.copyOf(required);
        }
    }

    /** Ends a rewrite. Refused with {@code FENCED} if this is not its current attempt. */
    record EndRewrite(VolumeId volume, UUID attempt, RewriteRow.End end) implements Command {}

    /**
     * Places a hold on a snapshot.
     *
     * @param renewal whether this is a heartbeat, which is refused with {@code NOT_FOUND} if the
     *     hold was released
     */
    record HoldSnapshot(HoldRow row, boolean renewal) implements Command {}

    /** Releases a hold. Succeeds if it does not exist. */
    record ReleaseHold(UUID id) implements Command {}

    /** States which certificates a daemon uses now. Only those that expire soon are recorded. */
    record ReportCertificates(DaemonName daemon, List<CertificateExpiry> certificates)
            implements Command {
        /** Copies the list. */
        public ReportCertificates {
            certificates = List.copyOf(certificates);
        }
    }

    /**
     * Requests a restore drill of a backup schedule, which need not have periodic ones.
     *
     * @param epoch the drills' epoch as the caller last read it, or 0 if there was none. A drill
     *     that has started since then satisfies the request
     */
    record RequestDrill(long job, long epoch) implements Command {}

    /**
     * A runner claims the next drill of a schedule. Refused with {@code CONFLICT} if another has.
     */
    record StartDrill(DrillRun run) implements Command {}

    /**
     * Creates the temporary volume of a drill, in place of any earlier one. It has the encryption
     * key and the device class of its source. Answered with {@code Volume}, or with {@code
     * NO_SPACE}.
     *
     * @param request a random idempotency key, which becomes a part of the volume's name
     * @param source the volume that was backed up
     * @param bytesByExtent the bytes that the restore writes to each of the source's extents
     */
    record CreateDrillVolume(
            DrillRun run, UUID request, VolumeId source, long sizeBytes, List<Long> bytesByExtent)
            implements Command {
        /** Copies the list. */
        public CreateDrillVolume {
            bytesByExtent = List.copyOf(bytesByExtent);
        }
    }

    /** Deletes the temporary volume of a drill, if it is this one. */
    record DeleteDrillVolume(DrillRun run, VolumeId volume) implements Command {}

    /**
     * Ends a drill, and deletes its temporary volume.
     *
     * @param failure the error message; empty if the drill has succeeded
     * @param damaged whether the cause is a damaged or missing backup
     */
    record EndDrill(DrillRun run, String failure, boolean damaged) implements Command {}

    /**
     * Creates a selector, or changes the one with the same labels and purpose. The leader then
     * applies it to the volumes.
     */
    record SetSelector(Map<String, String> labels, ScheduleSettings settings) implements Command {
        /** Copies the labels. */
        public SetSelector {
            labels = Labels.sorted(labels);
        }
    }

    /** Removes a selector. Snapshots and backups stay. Succeeds if it does not exist. */
    record RemoveSelector(long id) implements Command {}

    /** Registers a backup store, or replaces the settings of one with the same location and key. */
    record SetStore(StoreRow row) implements Command {}

    /** Removes a registered store, provided that it has this key and is not in use. */
    record RemoveStore(String name, String keyId) implements Command {}

    /**
     * Replaces the row of a store's verification, or fails with {@code CONFLICT} if the stored row
     * has another version. If no registration or schedule names the store, it removes the row, or
     * fails with {@code NOT_FOUND}.
     */
    record ChangeVerification(VerificationRow row) implements Command {}

    /** Adds an interval to the history, unless that has it. The leader sends it. */
    record RecordLoad(HistoryRow row) implements Command {}

    /** Adds a receiver of notifications. Repeating it with the same id changes nothing. */
    record AddReceiver(ReceiverRow row) implements Command {}

    /** Removes a receiver, if it exists with this id. */
    record RemoveReceiver(String name, UUID id) implements Command {}

    /** Asks the leader to send a test message to a receiver. */
    record TestReceiver(String name, UUID id) implements Command {}

    /** Records what the leader has sent to a receiver. */
    record RecordDelivery(String name, UUID id, Delivery delivery) implements Command {}

    /**
     * Updates the derived schedules of the next volumes that may need it. The leader repeats this
     * until none is left.
     */
    record ApplySelectors() implements Command {}

    /**
     * Asks the process of a running operation to stop it. It changes nothing in any other state.
     * Answered with {@code Done}.
     */
    record CancelOperation(UUID id) implements Command {}

    /**
     * Keeps tokens other than those of administrators from changing or removing a backup schedule.
     * Answered with {@code Done}.
     */
    record ProtectJob(long job) implements Command {}

    /**
     * Runs a command if a volume has one of these {@linkplain VolumeVersion#tag tags}, and gets
     * that command's answer. Otherwise the answer is {@code CONFLICT}. A command's own refusal, and
     * the answer to a repeated idempotency key, take precedence.
     */
    record IfMatch(String volume, List<String> tags, Command command) implements Command {
        /** Copies the list. */
        public IfMatch {
            tags = List.copyOf(tags);
        }
    }

    /**
     * Changes the labels of a snapshot of the volume that {@code change} names. Answered with
     * {@code Done}.
     */
    record LabelSnapshot(String snapshot, SetLabels change) implements Command {}

    /** Adds a remote, or replaces its settings. Answered with {@code Done}. */
    record SetRemote(String name, RemoteSettings settings) implements Command {}

    /** Removes a remote from which no group is replicated. Answered with {@code Done}. */
    record RemoveRemote(String name) implements Command {}

    /**
     * A runner takes a remote that has no live runner, or reports on its own. Answered with {@code
     * Done}.
     */
    record ReportRemote(String name, long runner, String cluster, String failure)
            implements Command {}

    /**
     * Creates a replication group: a primary, or a replica of unused volumes. Answered with {@code
     * Done}.
     */
    record CreateReplication(
            String name,
            UUID id,
            String remote,
            List<String> volumes,
            ReplicationSettings settings,
            boolean replica)
            implements Command {
        /** Copies the list. */
        public CreateReplication {
            volumes = List.copyOf(volumes);
        }
    }

    /** Changes the settings of a replication group. Answered with {@code Done}. */
    record ConfigureReplication(String name, ReplicationSettings settings) implements Command {}

    /**
     * Deletes a replication group. A replica goes only with its volumes. Answered with {@code
     * Done}.
     */
    record DeleteReplication(String name, boolean volumes) implements Command {}

    /** Changes the role of a replication group. Answered with {@code Done}. */
    record ChangeRole(String name, RoleChange change) implements Command {}

    /** Serves a request from the other cluster of a group. Answered with {@code Done}. */
    record ServePeer(String name, String remote, PeerCall call) implements Command {}

    /**
     * Stores a runner's transition, unless the state has changed since {@code step}. Answered with
     * {@code Done}.
     */
    record AdvanceReplication(
            String name, UUID id, long step, ReplicationState state, ReplicationStatus status)
            implements Command {}

    /**
     * A coordinator has ended its epoch of a replicated volume at this sum of sequence numbers.
     * Answered with {@code Done}.
     */
    record RecordIdle(VolumeId volume, long epoch, long seqs) implements Command {}

    /**
     * Brings a deleted volume back. Answered with {@code Volume}.
     *
     * @param name its name from now on; empty for the one that it had
     */
    record UndeleteVolume(VolumeId volume, String name) implements Command {}

    /**
     * Ends the undelete period of a deleted volume, which frees its space. Answered with {@code
     * Done}.
     *
     * @param deletedMillis the time that its deletion must have; 0 for any
     * @param reason completes "was purged" in the cluster event; empty if a user has asked
     */
    record PurgeVolume(VolumeId volume, long deletedMillis, String reason) implements Command {}

    /**
     * Changes any number of a volume's settings, or none if one is refused. Answered with {@code
     * Volume}.
     *
     * @param settings the values by the key of their {@code VolumeSetting}
     */
    record ChangeSettings(String volume, Map<String, String> settings) implements Command {}

    /**
     * Drops a group's offered point, or earlier points of a replica, to free space. The leader
     * proposes it.
     *
     * @param device the device that lacks space, for display
     */
    record DropPoints(String name, List<Long> points, String device) implements Command {
        /** Copies the list. */
        public DropPoints {
            points = List.copyOf(points);
        }
    }

    /** Replaces the cluster's settings for deletion. Answered with {@code Done}. */
    record ConfigureDeletion(DeletionSettings settings) implements Command {}

    /**
     * Changes the encryption setting or the cluster's master keys.
     *
     * @param row the new content, with the version that was read
     */
    record ConfigureEncryption(EncryptionRow row) implements Command {}

    /**
     * Appends volumes to a replication group at its primary. Those that it has already are skipped.
     */
    record AddToReplication(String name, List<String> volumes, UUID request) implements Command {
        /** Copies the list. */
        public AddToReplication {
            volumes = List.copyOf(volumes);
        }
    }

    /**
     * A runner gives a replica the volumes of its primary: the first {@code kept} stay, and these
     * new ones follow.
     */
    record MatchVolumes(
            String name, UUID id, long step, int kept, List<String> volumes, List<UUID> additions)
            implements Command {
        /** Copies the lists. */
        public MatchVolumes {
            volumes = List.copyOf(volumes);
            additions = List.copyOf(additions);
        }
    }

    /** A replica tells the primary how often it asks for a point. */
    record ReportPeriod(String name, UUID id, String remote, Period every) implements Command {}

    /** A replica's runner records the settings of the primary's volumes. */
    record RecordPeerSettings(String name, UUID id, GroupSettings settings) implements Command {}

    /** Gives an NVMe host a key, unless it has one with this prefix. */
    record CreateHostKey(String host, String prefix, String sealed) implements Command {}

    /** Gives an NVMe host a second key, unless it has two. */
    record RotateHostKey(String host, String sealed) implements Command {}

    /**
     * Makes an NVMe host's newest key, which must be {@code sealed}, its only way to connect.
     *
     * @param force whether to do so although the host may lose paths
     */
    record ConfirmHostKey(String host, String sealed, boolean force) implements Command {}

    /**
     * Removes an NVMe host's keys.
     *
     * @param force whether to do so although volumes are published to it
     */
    record RemoveHostKey(String host, boolean force) implements Command {}

    /** Makes a volume show NVMe hosts the identity of the volume that it replaces. */
    record AdoptIdentity(IdentityRow row) implements Command {}

    /**
     * Records that extents are flushed and idle (protocol.md, "Idle extents"). With any such
     * command, even an empty one, the process promises to sync an extent's first change after a
     * takeover or a report before it acknowledges one.
     */
    record RecordIdleExtents(Holder process, List<ExtentFlush> extents) implements Command {
        /** Copies the list. */
        public RecordIdleExtents {
            extents = List.copyOf(extents);
        }
    }

    /**
     * Stores a member's copy of the list of machines, if the tables have none or an older one. Like
     * the other changes of the list, it is answered with {@link Answer.Done}.
     */
    record RestoreMachines(MachineList list) implements Command {}

    /** Creates a join token. */
    record CreateJoinToken(String hash, Machine.Role role, List<String> volumes, Duration validity)
            implements Command {}

    /** Deletes an unused join token. */
    record RevokeJoinToken(String id) implements Command {}

    /**
     * Uses a join token to add a machine. It can be repeated with the same key.
     *
     * @param replaces the name of a dead member to remove at the same time
     */
    record EnrolMachine(String hash, Machine machine, Optional<String> replaces)
            implements Command {}

    /** Sets the patterns of the volumes that a host may use. */
    record SetHostVolumes(String name, List<String> volumes) implements Command {}

    /** Removes a machine from the list, which revokes its certificates. */
    record RemoveMachine(String name) implements Command {}

    /** Takes one step in the replacement of keys in the list of machines. It can be repeated. */
    record ReplaceKeys(KeyState.Step step, List<KeyState.Change> changes) implements Command {}

    /** Replaces sealed values, or fails with {@code CONFLICT} if one is not the expected one. */
    record Reseal(List<SealedSecret> expected, List<SealedSecret> next) implements Command {}

    /** Removes the ids of requests that are too old to be repeated. The leader sends it. */
    record ExpireRequests(List<UUID> requests) implements Command {
        /** Copies the list. */
        public ExpireRequests {
            requests = List.copyOf(requests);
        }
    }

    /**
     * Creates a volume that reads from an external source until it has copied it. Answered with
     * {@code Volume}. The other components are those of {@link SourceRow}.
     *
     * @param creation a {@link CreateVolume}
     */
    record CreateFromSource(
            Command creation,
            UUID id,
            RewriteSource source,
            List<Long> dataBytes,
            List<Long> storedBytes,
            SourceProgress progress)
            implements Command {
        /** Copies the lists. */
        public CreateFromSource {
            storedBytes = List.copyOf(storedBytes);
            dataBytes = List.copyOf(dataBytes);
        }
    }

    /**
     * Gives a source to a runner, if its row still has this version. Answered with {@code Done}.
     */
    record ClaimSource(VolumeId volume, long version, SourceRow.Claim claim) implements Command {}

    /** Records the report of the runner with this claim. Answered with {@code Done}. */
    record ReportSource(VolumeId volume, SourceRow.Claim claim, SourceProgress progress)
            implements Command {}

    /**
     * Changes where a source is read, or whether damage becomes zeros. Answered with {@code Done}.
     */
    record ChangeSource(VolumeId volume, RewriteSource source) implements Command {}

    /** Makes the data that a volume has not copied read as zeros. Answered with {@code Done}. */
    record AbandonSource(VolumeId volume) implements Command {}

    /** Removes the row of a source that its volume no longer needs. Answered with {@code Done}. */
    record RemoveSource(VolumeId volume) implements Command {}

    /**
     * Records an action that changes no table, such as an export, in the audit log. The leader adds
     * the actor. Answered with {@code Done}.
     *
     * @param action the kind of subject and a verb, such as {@code backup.delete}
     * @param failure the error, if an action that was recorded before has failed
     */
    record RecordAction(String action, String subject, String detail, Optional<ErrorCode> failure)
            implements Command {}

    /**
     * Records the refusals or sign-ins that a process has collected. Answered with {@code Done}.
     */
    record RecordAudit(List<AuditEntry> entries) implements Command {
        public static final int MAX_ENTRIES = 100;

        /** Copies the list. */
        public RecordAudit {
            entries = List.copyOf(entries);
        }
    }
}
