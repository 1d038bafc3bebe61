package io.ashlar.metadata.api;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Period;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * What the metadata group can be asked to do. Each is checked and planned on the leader; what
 * follows from it is replicated as events. Every command may be sent again after an unknown
 * outcome: a repetition gets the first answer or a {@code CONFLICT}, never a second effect.
 */
public sealed interface Command {

    /**
     * Makes a volume of zeros.
     *
     * @param request drawn by the caller: the same request twice makes one volume
     * @param extentBytes 0 for the default (16 GiB)
     */
    record CreateVolume(
            UUID request, String name, long sizeBytes, long extentBytes, VolumePolicy policy)
            implements Command {}

    /**
     * Gives a volume more bytes, which read as zeros; it never shrinks. Its coordinator begins a
     * new epoch for them within a second or two, without an error at its clients; those that attach
     * after that see the new size.
     *
     * @param sizeBytes in all, a multiple of 512; at once answered if it is what the volume has
     */
    record GrowVolume(VolumeId volume, long sizeBytes) implements Command {}

    /**
     * Has a volume kept otherwise: with more or fewer mirrors, or other limits. Its coordinator
     * begins a new epoch for that, without an error at its clients. Answered with {@code Volume}.
     *
     * @param expected the policy that the caller saw; {@code CONFLICT} if it is another now
     */
    record ConfigureVolume(VolumeId volume, VolumePolicy expected, VolumePolicy next)
            implements Command {}

    /**
     * Lets a node use a volume, and nobody else but nodes that share it. Answered with {@code
     * Volume}, whose row has the publication. Before a client has attached with that, one that had
     * the volume may go on.
     *
     * @param node any name that is unique among those that use volumes
     * @param shared whether others may have it at the same time, and agree
     */
    record PublishVolume(String volume, String node, boolean readOnly, boolean shared)
            implements Command {}

    /**
     * Takes that back; from all nodes, if the name is empty.
     *
     * @param number of the publication that is meant: a later one of the node stays; 0 for any
     */
    record UnpublishVolume(String volume, String node, long number) implements Command {}

    /**
     * Ends a volume; its mirrors are dropped by their servers.
     *
     * @param force also while a live coordinator holds its lease
     * @param snapshots also if it has snapshots: they end with it
     */
    record DeleteVolume(String name, boolean force, boolean snapshots) implements Command {

        /** Refused if it has snapshots. */
        public DeleteVolume(String name, boolean force) {
            this(name, force, false);
        }
    }

    /**
     * Plans snapshots of volumes. Their coordinators take them within a second or so; {@code
     * SnapshotRow.taken} tells. Answered with {@code Snapshots}.
     *
     * @param request drawn by the caller: the same request twice makes them once
     * @param atMillis when by the caller's clock, in ms since 1970; for people only
     * @param together whether all show one instant, and are taken all or none; else each volume has
     *     its own
     */
    record PlanSnapshots(
            UUID request, List<WantedSnapshot> snapshots, long atMillis, boolean together)
            implements Command {

        /** Each at an instant of its own. */
        public PlanSnapshots(UUID request, List<WantedSnapshot> snapshots, long atMillis) {
            this(request, snapshots, atMillis, false);
        }

        /** Copies the list. */
        public PlanSnapshots {
            snapshots = List.copyOf(snapshots);
        }
    }

    /** A snapshot to be, by the names of its volume and its own. */
    record WantedSnapshot(String volume, String name) {}

    /**
     * A coordinator's word that a snapshot is on stable storage on every required mirror.
     *
     * @param epoch the lease under which it was taken
     */
    record SnapshotTaken(VolumeId volume, SnapshotId snapshot, long epoch, List<ExtentCut> cuts)
            implements Command {

        /** Copies the list. */
        public SnapshotTaken {
            cuts = List.copyOf(cuts);
        }
    }

    /**
     * A coordinator's word how far it is with a snapshot of a group. Answered with those of the
     * group, and {@code NOT_FOUND} if it was given up.
     *
     * @param epoch the lease under which it is
     * @param stage READY or HOLDING
     */
    record AdvanceSnapshot(
            VolumeId volume, SnapshotId snapshot, long epoch, SnapshotGroup.Stage stage)
            implements Command {}

    /**
     * Ends a snapshot that cannot be taken, and the others of its group.
     *
     * @param reason for people
     */
    record GiveUpSnapshot(VolumeId volume, SnapshotId snapshot, String reason) implements Command {}

    /**
     * Has snapshots taken again and again, of several volumes at one instant; or changes the
     * schedule that these volumes have with this period. Answered with {@code Schedules}.
     *
     * @param atSeconds after midnight UTC, where the rhythm begins
     * @param keep so many of each volume
     */
    record SetSchedule(List<String> volumes, Period every, long atSeconds, int keep)
            implements Command {

        /** Copies the list. */
        public SetSchedule {
            volumes = List.copyOf(volumes);
        }
    }

    /**
     * Ends a schedule.
     *
     * @param snapshots also those that it made
     */
    record RemoveSchedule(long schedule, boolean snapshots) implements Command {}

    /**
     * The leader's own: a schedule is due.
     *
     * @param moment of its rhythm
     * @param now by the leader's clock; both in ms since 1970
     */
    record FireSchedule(long schedule, long moment, long now) implements Command {}

    /**
     * The leader's own: ends a snapshot that a schedule made.
     *
     * @param device for which it gives way; empty if there are newer ones enough
     */
    record ExpireSnapshot(VolumeId volume, SnapshotId snapshot, String device) implements Command {}

    /**
     * Creates a job, or changes the one that these volumes have for this store. Answered with
     * {@code Jobs}.
     *
     * @param atMillis by the caller's clock, in ms since 1970
     */
    record SetJob(List<String> volumes, Recurrence recurrence, BackupTask task, long atMillis)
            implements Command {
        /** Copies the list. */
        public SetJob {
            volumes = List.copyOf(volumes);
        }
    }

    /** Removes a job and its snapshots, also during a run. Done if there is no such job. */
    record RemoveJob(long job) implements Command {}

    /**
     * Asks for a run without waiting for the due time.
     *
     * @param epoch that the caller saw; a run of a later epoch satisfies the request
     */
    record RequestJob(long job, long epoch) implements Command {}

    /**
     * The leader's own: gives a job to an idle runner in the next epoch, and plans its snapshots.
     *
     * @param epoch of the job's last run
     * @param now by the leader's clock, in ms since 1970
     */
    record StartJob(long job, long epoch, long runner, long now) implements Command {}

    /**
     * A runner has ended a run; its remaining snapshots are deleted. {@code FENCED} if the job has
     * another epoch.
     *
     * @param complete whether all backups are stored; else the run is repeated
     * @param failure what went wrong; empty if nothing did
     */
    record EndJob(long job, long epoch, boolean complete, String failure) implements Command {}

    /**
     * Records a stored backup as its volume's last good one, unless that is of a later snapshot.
     *
     * @param job that made it, whose snapshot of the volume is deleted; 0 for a manual backup
     * @param epoch of that job's run; {@code FENCED} if the run has ended
     */
    record RecordBackup(BackupRow backup, long job, long epoch) implements Command {}

    /**
     * Begins the session of a runner.
     *
     * @param runner drawn by the process; above 0
     */
    record RegisterRunner(long runner, String name) implements Command {}

    /**
     * Ends the session of a runner. Its job loses its snapshots, and is due again at once.
     *
     * @param expired whether the leader missed its heartbeats; else it is stopping
     */
    record RemoveRunner(long runner, boolean expired) implements Command {}

    /**
     * Makes a volume that has what a snapshot shows, at once and without copying it. Answered with
     * {@code Volume}.
     *
     * @param request drawn by the caller: the same request twice makes one volume
     * @param volume of which the snapshot is
     * @param name of the new volume
     * @param sizeBytes 0 for the snapshot's; what it has beyond that reads as zeros
     */
    record CloneSnapshot(
            UUID request,
            String volume,
            String snapshot,
            String name,
            long sizeBytes,
            VolumePolicy policy)
            implements Command {}

    /**
     * A coordinator's word that a clone has all that it inherited on stable storage of its own.
     *
     * @param epoch the lease under which it was copied
     */
    record OriginCopied(VolumeId volume, long epoch) implements Command {}

    /**
     * Ends a snapshot; devices give its space back by and by. What clones inherit from it stays
     * until they have copied it.
     */
    record DeleteSnapshot(String volume, String name) implements Command {}

    /**
     * Announces a process of a server, its addresses and devices; begins its session. Leases of the
     * server's earlier processes become free.
     */
    record RegisterServer(
            ServerId server,
            UUID identity,
            long nonce,
            String zone,
            HostPort peerAddress,
            HostPort nbdAddress,
            List<OfferedDevice> devices)
            implements Command {}

    /**
     * A device as its server announces it.
     *
     * @param generation must not be older than the registered one
     */
    record OfferedDevice(
            DeviceId id, String path, long capacityBytes, DeviceGeneration generation) {
        /** Without a generation, as earlier versions announce it. */
        public OfferedDevice(DeviceId id, String path, long capacityBytes) {
            this(id, path, capacityBytes, DeviceGeneration.NONE);
        }
    }

    /** Records how far extents are flushed. A report that changes nothing is ignored. */
    record RecordFlushes(List<ExtentFlush> flushes) implements Command {
        /** Copies the list. */
        public RecordFlushes {
            flushes = List.copyOf(flushes);
        }
    }

    /**
     * Records that in-sync mirrors were put back to an older state, and ends the leases of their
     * volumes. A mirror whose in-sync set has changed since it was listed is ignored.
     *
     * @param process the registered process of the server that has the device
     * @param mirrors as {@code ListInSyncMirrors} listed them
     */
    record ReportRollback(Holder process, DeviceId device, List<InSyncMirror> mirrors)
            implements Command {
        /** Copies the list. */
        public ReportRollback {
            mirrors = List.copyOf(mirrors);
        }
    }

    /** Records that a device failed or is well again. */
    record ReportDevice(ServerId server, DeviceId device, boolean failed) implements Command {}

    /**
     * Asks for the next epoch of a volume. Granted when it is free, released, held by an expired
     * server or by another process of the same server, or forced; the holder itself gets the grant
     * that it has. Else {@code HELD}.
     */
    record AcquireLease(VolumeId volume, Holder holder, boolean force) implements Command {}

    /** Gives a lease back, so that another server need not wait for the session to expire. */
    record ReleaseLease(VolumeId volume, Holder holder, long epoch) implements Command {}

    /** One or more in-sync set changes, of extents under leases that the caller holds. */
    record ChangeMembers(List<MemberChange> changes) implements Command {

        /** Copies the list. */
        public ChangeMembers {
            changes = List.copyOf(changes);
        }
    }

    /** A compare-and-set of one extent's in-sync set; fails alone, not with its batch. */
    sealed interface MemberChange {

        /** Which extent. */
        ExtentId extent();

        /** The lease under which it is proposed. */
        long epoch();

        /** The set version that it changes. */
        long setVersion();
    }

    /** The outcome of a takeover: the kept set and the epoch's first seq. */
    record Activate(
            ExtentId extent,
            long epoch,
            long setVersion,
            List<MirrorId> keep,
            long firstSeq,
            boolean lossy)
            implements MemberChange {}

    /** Takes a mirror that missed a write out of the set. */
    record RemoveMember(ExtentId extent, long epoch, long setVersion, MirrorId mirror)
            implements MemberChange {}

    /** Takes a mirror that has caught up into the set. */
    record AddMember(ExtentId extent, long epoch, long setVersion, MirrorId mirror)
            implements MemberChange {}

    /**
     * Clients have been told of the loss of unflushed writes (P5).
     *
     * @param losses how many lossy activations they know of; the set and its version stay
     */
    record RecordLossTold(ExtentId extent, long epoch, long setVersion, long losses)
            implements MemberChange {}

    /**
     * An operator's word that an extent goes on although the mirrors that hold its last writes do
     * not come back (P6). Refused while the extent could be served without it. Ends the volume's
     * lease: whoever waits for the abandoned mirrors has to acquire the next.
     *
     * @param setVersion of the in-sync set that the operator saw
     * @param mirror who is to go on; if it is in sync itself, so are the others that are alive
     * @param operator who decides, 1 to 64 characters
     * @param reason why, 1 to 256 characters
     * @param atMillis when by the operator's clock, in ms since 1970; for people only
     */
    record OverrideInSync(
            ExtentId extent,
            long setVersion,
            MirrorId mirror,
            String operator,
            String reason,
            long atMillis)
            implements Command {}

    /** The leader's own: a server's session ended. */
    record ExpireServer(ServerId server, long nonce) implements Command {}

    /** The leader's own: an expired server's process was heard again. */
    record ReturnServer(ServerId server, long nonce) implements Command {}

    /** The first leader's own: draws the id of the cluster, once. */
    record FormCluster(ClusterId cluster) implements Command {}

    /** Moves all mirrors of a server elsewhere, or lets them stay. */
    record DrainServer(ServerId server, boolean draining) implements Command {}

    /**
     * Forgets a server that will not return; refused while it is alive or mirrors are placed there.
     * Its name is free after that.
     */
    record RemoveServer(ServerId server) implements Command {}

    /** Forgets a device that has failed; refused while mirrors are placed there. */
    record RemoveDevice(ServerId server, DeviceId device) implements Command {}

    /** Replaces the cluster's settings. */
    record Configure(ClusterSettings settings) implements Command {}

    /**
     * The leader's own: where an extent's mirrors are to be.
     *
     * @param planVersion of the row against which this was planned
     * @param mirrors those that stay or retire, in order; a new one comes last
     * @param retiring which of them are to go
     * @param addOn the device for a new one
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
}
