package io.ashlar.metadata.event;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * A fact that follows from one command. One log entry holds one event, or several that apply in
 * turn. Where a precondition no longer holds, the event changes nothing and the command is planned
 * again. Where counters must stand as expected, {@link Stamped#renumbered} may see to it.
 */
public sealed interface Event {

    /** The highest {@link #level()} of the kinds below, and of {@link Stamped}. */
    int LEVEL = 7;

    /**
     * With which level of the log this kind came. A peer that meets a kind of a later level than
     * its own halts, so none is written before all peers of the group have said that they know it.
     * Kinds that can only follow on such a one need no level of their own.
     */
    default int level() {
        return 1;
    }

    /** How the counters stood from which it has the ids of what it makes, if it makes anything. */
    default Optional<Counters> numberedFrom() {
        return Optional.empty();
    }

    /** The cluster has its id. Precondition: it had none. */
    record ClusterFormed(ClusterId cluster) implements Event {}

    /**
     * A process of a server announced itself; its session begins.
     *
     * @param previousNonce the server's row must have this nonce, or not exist where empty
     * @param server the new row; the identity must be that of the row before
     * @param devices all devices of the server, in their new state
     */
    record ServerRegistered(OptionalLong previousNonce, ServerRow server, List<DeviceRow> devices)
            implements Event {

        /** Copies the list. */
        public ServerRegistered {
            devices = List.copyOf(devices);
        }
    }

    /** A device failed or is well again. Precondition: it is that server's. */
    record DeviceReported(ServerId server, DeviceId device, DeviceState state) implements Event {}

    /** A session ended. Touches the server's row only (H3). Precondition: alive with that nonce. */
    record ServerExpired(ServerId server, long nonce) implements Event {}

    /** An expired process was heard again. Precondition: expired with that nonce. */
    record ServerReturned(ServerId server, long nonce) implements Event {}

    /**
     * A volume was made.
     *
     * @param request the caller's, must be new
     * @param expected the counters must stand so; the rows carry the ids that follow from it
     * @param volume its name must be free; the origin of a clone must be there, taken and not
     *     deleted
     */
    record VolumeCreated(
            UUID request,
            Counters expected,
            VolumeRow volume,
            List<ExtentRow> extents,
            List<LocationRow> locations)
            implements Event {

        @Override
        public Optional<Counters> numberedFrom() {
            return Optional.of(expected);
        }

        /** Copies the lists. */
        public VolumeCreated {
            extents = List.copyOf(extents);
            locations = List.copyOf(locations);
        }

        @Override
        public int level() {
            boolean plain =
                    volume.policy().key().isEmpty()
                            && volume.policy().limits().equals(VolumeLimits.NONE);
            return plain ? 1 : Stamped.RENUMBERED;
        }
    }

    /**
     * A volume grew: its last extent, and as many behind it as are new. In-sync sets stay as they
     * are, for the new bytes of every mirror are zeros.
     *
     * @param expectedBytes its size must be this
     * @param expected the counters must stand so; the new extents' ids follow from it
     */
    record VolumeGrown(
            VolumeId volume,
            long expectedBytes,
            long sizeBytes,
            Counters expected,
            List<ExtentRow> extents,
            List<LocationRow> locations)
            implements Event {

        @Override
        public Optional<Counters> numberedFrom() {
            return Optional.of(expected);
        }

        /** Copies the lists. */
        public VolumeGrown {
            extents = List.copyOf(extents);
            locations = List.copyOf(locations);
        }
    }

    /**
     * Other nodes than before may use a volume: its coordinator is to begin another epoch.
     *
     * @param next the row's list must have changed once less often
     */
    record VolumePublished(VolumeId volume, Publications next) implements Event {

        @Override
        public int level() {
            return 4;
        }
    }

    /**
     * A volume is to be kept otherwise: its coordinator is to begin another epoch, unless only the
     * volume's key was wrapped anew.
     *
     * @param expected its policy must be this
     */
    record VolumeConfigured(VolumeId volume, VolumePolicy expected, VolumePolicy next)
            implements Event {

        @Override
        public int level() {
            return 4;
        }
    }

    /**
     * A volume ended.
     *
     * @param expected its lease must stand so: a grant in between is seen
     * @param snapshots whether it may have snapshots, which end with it
     */
    record VolumeDeleted(VolumeId volume, Lease expected, boolean snapshots) implements Event {}

    /**
     * Snapshots are to be taken of one or more volumes.
     *
     * @param request the caller's, must be new
     * @param expected the counters must stand so; the rows carry the ids that follow from it
     * @param snapshots of living volumes, none taken yet
     */
    record SnapshotsPlanned(UUID request, Counters expected, List<SnapshotRow> snapshots)
            implements Event {

        @Override
        public Optional<Counters> numberedFrom() {
            return Optional.of(expected);
        }

        /** Copies the list. */
        public SnapshotsPlanned {
            snapshots = List.copyOf(snapshots);
        }

        @Override
        public int level() {
            return 4;
        }
    }

    /**
     * Every mirror that has to has a snapshot on stable storage. Precondition: it is planned; one
     * of a group was cut while its coordinator held the volume's changes back, and is taken with
     * the group's last.
     *
     * @param epoch the volume's lease must have it
     * @param sizeBytes the volume's size in that epoch if it has grown since the snapshot was
     *     planned, else 0
     */
    record SnapshotTaken(
            VolumeId volume, SnapshotId snapshot, long epoch, List<ExtentCut> cuts, long sizeBytes)
            implements Event {

        /** Copies the list. */
        public SnapshotTaken {
            cuts = List.copyOf(cuts);
        }

        /** For a snapshot that keeps its planned size. */
        public SnapshotTaken(
                VolumeId volume, SnapshotId snapshot, long epoch, List<ExtentCut> cuts) {
            this(volume, snapshot, epoch, cuts, 0);
        }

        @Override
        public int level() {
            return sizeBytes == 0 ? 1 : 7;
        }
    }

    /**
     * The coordinator of a volume is as far as this with a snapshot of a group.
     *
     * @param epoch the volume's lease must have it
     * @param stage READY, or HOLDING, which the same coordinator must have been ready for
     */
    record SnapshotAdvanced(
            VolumeId volume, SnapshotId snapshot, long epoch, SnapshotGroup.Stage stage)
            implements Event {}

    /**
     * A snapshot that was not taken ended, and with it the others of its group. Precondition: it is
     * planned.
     */
    record SnapshotGivenUp(VolumeId volume, SnapshotId snapshot, String reason) implements Event {}

    /**
     * A snapshot ended, taken or not, and with one that was not taken the others of its group.
     * Precondition: it is there.
     */
    record SnapshotDeleted(VolumeId volume, SnapshotId snapshot) implements Event {}

    /**
     * Snapshots are to be taken again and again, or otherwise than before.
     *
     * @param expected for a new schedule the counters must stand so; its id follows from it
     * @param schedule of living volumes
     */
    record ScheduleSet(Counters expected, ScheduleRow schedule) implements Event {

        @Override
        public Optional<Counters> numberedFrom() {
            return Optional.of(expected);
        }

        @Override
        public int level() {
            return 4;
        }
    }

    /**
     * A schedule ended. Precondition: it is there.
     *
     * @param snapshots whether those that it made end with it
     */
    record ScheduleRemoved(long schedule, boolean snapshots) implements Event {}

    /**
     * Snapshots that a schedule asked for are to be taken.
     *
     * @param moment of its rhythm, for which it has none yet
     * @param expected the counters must stand so; the rows carry the ids that follow from it
     */
    record ScheduleFired(long schedule, long moment, Counters expected, List<SnapshotRow> snapshots)
            implements Event {

        @Override
        public Optional<Counters> numberedFrom() {
            return Optional.of(expected);
        }

        /** Copies the list. */
        public ScheduleFired {
            snapshots = List.copyOf(snapshots);
        }
    }

    /** A schedule could not have snapshots taken for a moment; the next one comes. */
    record ScheduleFailed(long schedule, long moment, String reason) implements Event {}

    /**
     * A snapshot that a schedule made ended. Precondition: it is there.
     *
     * @param device that was about to be full; empty if it was one too many
     */
    record SnapshotExpired(VolumeId volume, SnapshotId snapshot, String device) implements Event {}

    /**
     * A job was created, or has other settings; an existing one keeps its state.
     *
     * @param expected for a new job the counters must stand so; its id follows from them
     * @param job of living volumes, none of which has another job for that store
     */
    record JobSet(Counters expected, JobRow job) implements Event {
        @Override
        public Optional<Counters> numberedFrom() {
            return Optional.of(expected);
        }

        @Override
        public int level() {
            return 7;
        }
    }

    /** A job ended, with its snapshots. Precondition: it is there. */
    record JobRemoved(long job) implements Event {}

    /** A job's next run is due at once. Precondition: it has that epoch. */
    record JobRequested(long job, long epoch) implements Event {}

    /**
     * A runner has a job in the epoch after {@code epoch}. Precondition: both are idle.
     *
     * @param expected the counters must stand so; the rows carry the ids that follow from it
     * @param snapshots one for each of the job's volumes
     */
    record JobStarted(
            long job,
            long epoch,
            long runner,
            long atMillis,
            Counters expected,
            List<SnapshotRow> snapshots)
            implements Event {
        /** Copies the list. */
        public JobStarted {
            snapshots = List.copyOf(snapshots);
        }

        @Override
        public Optional<Counters> numberedFrom() {
            return Optional.of(expected);
        }
    }

    /**
     * The attempt after {@code epoch} failed: no snapshots could be planned. Precondition: idle in
     * that epoch.
     */
    record JobNotStarted(long job, long epoch, long atMillis, String reason) implements Event {}

    /** A run ended, and its snapshots did. Precondition: the job is running in that epoch. */
    record JobEnded(long job, long epoch, boolean complete, String failure) implements Event {}

    /**
     * A backup is stored. Precondition: the volume is there.
     *
     * @param job 0, or it must be running in {@code epoch}; its snapshot of the volume ends
     */
    record BackupRecorded(BackupRow backup, long job, long epoch) implements Event {
        @Override
        public int level() {
            return 7;
        }
    }

    /** A runner's session began. Precondition: it had none. */
    record RunnerRegistered(long runner, String name) implements Event {
        @Override
        public int level() {
            return 7;
        }
    }

    /**
     * A runner's session ended. Precondition: it had one.
     *
     * @param failure of the run that it had, if any
     */
    record RunnerRemoved(long runner, String failure) implements Event {}

    /**
     * A clone inherits nothing any more. Precondition: it did.
     *
     * @param epoch the volume's lease must have it
     */
    record OriginLeft(VolumeId volume, long epoch) implements Event {}

    /**
     * A volume was granted to a coordinator in the epoch after {@code previousEpoch}.
     *
     * @param previousEpoch the lease's epoch must be this: no epoch is ever granted twice
     * @param holder must be the registered process of its server
     * @param basis must still hold
     */
    record LeaseGranted(VolumeId volume, long previousEpoch, Holder holder, LeaseBasis basis)
            implements Event {}

    /** A lease was given back. Precondition: that holder has it in that epoch. */
    record LeaseReleased(VolumeId volume, Holder holder, long epoch) implements Event {}

    /** In-sync sets changed; each change is compared and applied, or not, by itself. */
    record MembersChanged(List<MemberEvent> changes) implements Event {

        /** Copies the list. */
        public MembersChanged {
            changes = List.copyOf(changes);
        }
    }

    /**
     * Extents are flushed further. In the log this is a {@link MembersChanged} without changes, so
     * a peer of an earlier version applies nothing. That is safe: no precondition reads a flushed
     * position, and a lower one only detects fewer rollbacks.
     */
    record FlushesRecorded(List<ExtentFlush> flushes) implements Event {
        /** Copies the list. */
        public FlushesRecorded {
            flushes = List.copyOf(flushes);
        }
    }

    /**
     * In-sync mirrors on a device were put back to an older state. Each counts only if its set has
     * the version that it names. The lease of its volume is then free and one epoch on, so that no
     * takeover that began earlier can activate it.
     */
    record MirrorsRolledBack(DeviceId device, List<InSyncMirror> mirrors) implements Event {
        /** Copies the list. */
        public MirrorsRolledBack {
            mirrors = List.copyOf(mirrors);
        }

        @Override
        public int level() {
            return 7;
        }
    }

    /**
     * An extent's mirrors changed: one is new, some are to go, some are gone. Never touches the
     * in-sync set or its version.
     *
     * @param planVersion the row's must be this; one more afterwards
     * @param mirrors all of them from now on; every in-sync one is among them
     * @param retiring those of them that are to be dropped once enough others are in sync
     * @param expected the counters must stand so, if a mirror is new; its id follows from them
     * @param added the new mirrors' locations
     */
    record MirrorsPlanned(
            ExtentId extent,
            long planVersion,
            List<MirrorId> mirrors,
            List<MirrorId> retiring,
            Counters expected,
            List<LocationRow> added)
            implements Event {

        @Override
        public Optional<Counters> numberedFrom() {
            return Optional.of(expected);
        }

        /** Copies the lists. */
        public MirrorsPlanned {
            mirrors = List.copyOf(mirrors);
            retiring = List.copyOf(retiring);
            added = List.copyOf(added);
        }
    }

    /**
     * An operator let an extent go on with other mirrors than those in sync (P6, protocol.md,
     * "Overrides"). The lease is free and one epoch on, so that nothing of the holder before is
     * applied any more.
     *
     * @param expected the volume's lease must stand so; the record's epoch is the next
     * @param made its set version must stand so, those kept be mirrors of the extent, and none of
     *     the abandoned be within reach
     */
    record Overridden(VolumeId volume, ExtentId extent, Lease expected, OverrideRecord made)
            implements Event {}

    /** A server's mirrors are to move elsewhere, or may stay. Precondition: it is registered. */
    record ServerDraining(ServerId server, boolean draining) implements Event {}

    /**
     * A server will not return. Its leases are free, its name too. Precondition: expired with that
     * nonce, and no mirror is placed on its devices.
     */
    record ServerRemoved(ServerId server, long nonce) implements Event {

        @Override
        public int level() {
            return 2;
        }
    }

    /**
     * A device was replaced. Precondition: failed, that server's, and no mirror is placed there.
     */
    record DeviceRemoved(ServerId server, DeviceId device) implements Event {

        @Override
        public int level() {
            return 2;
        }
    }

    /** An operator changed the settings. */
    record SettingsChanged(ClusterSettings settings) implements Event {}
}
