package io.ashlar.metadata.api;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What the metadata group answers to a {@link Command} or a {@link Query}. */
public sealed interface Answer {

    /** Done, nothing to say. */
    record Done() implements Answer {}

    /**
     * Refused, for a reason that a person can act on.
     *
     * @param message names the thing and the remedy
     */
    record Rejected(ErrorCode code, String message) implements Answer {}

    /** The server is registered. */
    record Registered(ClusterId cluster) implements Answer {}

    /** The volume was made, or shown. */
    record Volume(VolumeView view) implements Answer {}

    /** The snapshots of a request, in the order in which it named them. */
    record Snapshots(List<SnapshotRow> snapshots) implements Answer {

        /** Copies the list. */
        public Snapshots {
            snapshots = List.copyOf(snapshots);
        }
    }

    /** Schedules of snapshots, the oldest first. */
    record Schedules(List<ScheduleRow> schedules) implements Answer {

        /** Copies the list. */
        public Schedules {
            schedules = List.copyOf(schedules);
        }
    }

    /**
     * Jobs, the oldest first, with living runners and last good backups.
     *
     * @param nowMillis the leader's clock, in ms since 1970; 0 if it has only just been elected
     */
    record Jobs(List<JobRow> jobs, List<RunnerRow> runners, List<BackupRow> backups, long nowMillis)
            implements Answer {
        /** Copies the lists. */
        public Jobs {
            jobs = List.copyOf(jobs);
            runners = List.copyOf(runners);
            backups = List.copyOf(backups);
        }
    }

    /**
     * The lease is the caller's.
     *
     * @param view the volume's rows, frozen for all but the holder of {@code epoch}
     */
    record LeaseGranted(long epoch, VolumeView view) implements Answer {}

    /** One result a change, in order. */
    record MembersChanged(List<MemberResult> results) implements Answer {}

    /**
     * What became of one {@link Command.MemberChange}.
     *
     * @param applied whether the preconditions held
     * @param leaseEpoch of the volume now, 0 if the volume is gone
     * @param row the extent's row now (after the change, or as it stood against it); for a volume
     *     that is gone, the change's extent has no row and the list is empty
     */
    record MemberResult(boolean applied, long leaseEpoch, List<ExtentRow> row) {}

    /**
     * Living volumes in order of their names.
     *
     * @param health of each volume, in the same order; empty if it was not asked for, or the leader
     *     cannot tell
     * @param next the name after which there may be more; empty if these are all
     */
    record Volumes(List<VolumeRow> volumes, List<VolumeHealth> health, String next)
            implements Answer {

        /** All there are. */
        public Volumes(List<VolumeRow> volumes, List<VolumeHealth> health) {
            this(volumes, health, "");
        }

        /** All there are, without their health. */
        public Volumes(List<VolumeRow> volumes) {
            this(volumes, List.of());
        }

        /** The health of one, if it was asked for. */
        public Optional<VolumeHealth> healthOf(int index) {
            return index < health.size() ? Optional.of(health.get(index)) : Optional.empty();
        }

        /** Their names. */
        public Map<VolumeId, String> names() {
            return volumes.stream().collect(Collectors.toMap(VolumeRow::id, VolumeRow::name));
        }
    }

    /**
     * Servers in order of their names, with their devices.
     *
     * @param usage of each device, in the same order
     * @param reports what living servers have said last, if it was asked for
     * @param problems of servers, if they were asked for
     */
    record Servers(
            List<ServerRow> servers,
            List<DeviceRow> devices,
            List<Usage> usage,
            Map<ServerId, ServerReport> reports,
            List<Problem> problems)
            implements Answer {

        /** What the tables say. */
        public Servers(List<ServerRow> servers, List<DeviceRow> devices, List<Usage> usage) {
            this(servers, devices, usage, Map.of(), List.of());
        }

        /** Copies the map. */
        public Servers {
            reports = Map.copyOf(reports);
        }
    }

    /**
     * The heartbeat was counted.
     *
     * @param registered false if the server or this process of it is unknown: register again
     * @param sessionTerm how long the session lasts without another heartbeat
     * @param handovers what the server is to hand over
     * @param copyBytesPerSecond this server's share of the cluster's copy budget; 0 for no limit
     * @param warning what is wrong with the server, for its log; empty if nothing is known
     * @param snapshots volumes that the server coordinates and of which snapshots are to be taken
     * @param reconnects volumes whose clients are to connect anew
     * @param notice empty if the leader cannot say what has changed: the server asks for all
     */
    record Heard(
            boolean registered,
            Duration sessionTerm,
            List<Handover> handovers,
            long copyBytesPerSecond,
            String warning,
            List<VolumeId> snapshots,
            List<Reconnect> reconnects,
            Optional<Notice> notice)
            implements Answer {

        /** Without a notice. */
        public Heard(
                boolean registered,
                Duration sessionTerm,
                List<Handover> handovers,
                long copyBytesPerSecond,
                String warning,
                List<VolumeId> snapshots,
                List<Reconnect> reconnects) {
            this(
                    registered,
                    sessionTerm,
                    handovers,
                    copyBytesPerSecond,
                    warning,
                    snapshots,
                    reconnects,
                    Optional.empty());
        }

        /** Nothing is wrong. */
        public Heard(
                boolean registered,
                Duration sessionTerm,
                List<Handover> handovers,
                long copyBytesPerSecond) {
            this(registered, sessionTerm, handovers, copyBytesPerSecond, "");
        }

        /** Nothing is to be done. */
        public Heard(
                boolean registered,
                Duration sessionTerm,
                List<Handover> handovers,
                long copyBytesPerSecond,
                String warning) {
            this(
                    registered,
                    sessionTerm,
                    handovers,
                    copyBytesPerSecond,
                    warning,
                    List.of(),
                    List.of());
        }

        /** Copies the lists. */
        public Heard {
            handovers = List.copyOf(handovers);
            snapshots = List.copyOf(snapshots);
            reconnects = List.copyOf(reconnects);
        }

        /** The same with something to do. */
        public Heard with(
                List<Handover> toHandOver, List<Reconnect> toReconnect, Optional<Notice> toAsk) {
            return new Heard(
                    registered,
                    sessionTerm,
                    toHandOver,
                    copyBytesPerSecond,
                    warning,
                    snapshots,
                    toReconnect,
                    toAsk.map(notice -> snapshots.isEmpty() ? notice : notice.withWork()));
        }
    }

    /**
     * A volume's clients are to connect anew.
     *
     * @param number of the request; each server heeds it once
     * @param awaited servers that have yet to do it
     */
    record Reconnect(VolumeId volume, long number, List<ServerId> awaited) implements Answer {

        /** Copies the list. */
        public Reconnect {
            awaited = List.copyOf(awaited);
        }
    }

    /**
     * A volume is to be handed over.
     *
     * @param epoch under which it is held now
     * @param from its holder
     * @param to who is to have it
     */
    record Handover(VolumeId volume, long epoch, ServerId from, ServerId to) implements Answer {}

    /**
     * Which mirrors have their location on a server.
     *
     * @param mirrors their ids
     * @param knownMirrors those that were ever placed: a device drops what is among them, and not
     *     listed; nothing where mirrors are not listed
     * @param snapshots of the volumes of these mirrors; one that is not named has none
     * @param knownSnapshots the same for snapshots
     * @param snapshotsEnded for the next {@code ListMirrors}
     * @param mirrorsGone the same
     * @param ended in an incremental answer, which lists no {@code snapshots}: those that have
     *     ended since the earlier answer, on any server
     */
    record MirrorsOn(
            List<MirrorId> mirrors,
            KnownIds knownMirrors,
            Map<VolumeId, Set<SnapshotId>> snapshots,
            KnownIds knownSnapshots,
            long snapshotsEnded,
            long mirrorsGone,
            Map<VolumeId, Set<SnapshotId>> ended)
            implements Answer {

        /** An answer that is not incremental. */
        public MirrorsOn(
                List<MirrorId> mirrors,
                KnownIds knownMirrors,
                Map<VolumeId, Set<SnapshotId>> snapshots,
                KnownIds knownSnapshots,
                long snapshotsEnded,
                long mirrorsGone) {
            this(
                    mirrors,
                    knownMirrors,
                    snapshots,
                    knownSnapshots,
                    snapshotsEnded,
                    mirrorsGone,
                    Map.of());
        }

        /** Without a word on snapshots. */
        public MirrorsOn(List<MirrorId> mirrors, KnownIds knownMirrors) {
            this(mirrors, knownMirrors, Map.of(), KnownIds.NONE, 0, 0);
        }

        /** Nothing is listed: there is nothing to drop that was not at the last time. */
        public static MirrorsOn unchanged(long snapshotsEnded, long mirrorsGone) {
            return new MirrorsOn(
                    List.of(), KnownIds.NONE, Map.of(), KnownIds.NONE, snapshotsEnded, mirrorsGone);
        }

        /** Copies the maps. */
        public MirrorsOn {
            snapshots = Map.copyOf(snapshots);
            ended = Map.copyOf(ended);
        }
    }

    /**
     * One page of the in-sync mirrors on a device.
     *
     * @param next where the following page begins; 0 after the last
     */
    record InSyncMirrors(List<InSyncMirror> mirrors, long next) implements Answer {
        /** Copies the list. */
        public InSyncMirrors {
            mirrors = List.copyOf(mirrors);
        }
    }

    /**
     * The state of the group.
     *
     * @param peers as {@code id@host:port}
     * @param leader id of the leading peer
     * @param extentsBelowPolicy extents with fewer mirrors in sync and within reach than they
     *     should have
     * @param extentsMoving extents of which a mirror is being replaced or moved
     * @param volumesDegraded volumes with such extents; the first few are among the problems
     * @param problems what an operator should know of
     */
    record Status(
            ClusterId cluster,
            List<String> peers,
            String leader,
            long appliedIndex,
            int volumes,
            int servers,
            int serversAlive,
            int extentsBelowPolicy,
            int extentsMoving,
            ClusterSettings settings,
            int volumesDegraded,
            List<Problem> problems)
            implements Answer {

        /** Of a group in which nothing is wrong, or that does not say. */
        public Status(
                ClusterId cluster,
                List<String> peers,
                String leader,
                long appliedIndex,
                int volumes,
                int servers,
                int serversAlive,
                int extentsBelowPolicy,
                int extentsMoving,
                ClusterSettings settings) {
            this(
                    cluster,
                    peers,
                    leader,
                    appliedIndex,
                    volumes,
                    servers,
                    serversAlive,
                    extentsBelowPolicy,
                    extentsMoving,
                    settings,
                    0,
                    List.of());
        }
    }

    /**
     * What has happened, the oldest first.
     *
     * @param next where to go on reading
     */
    record News(List<NewsRow> rows, long next) implements Answer {

        /** Copies the list. */
        public News {
            rows = List.copyOf(rows);
        }
    }

    /**
     * A part of a copy of the tables.
     *
     * @param last whether no part comes after it
     */
    record TablePart(List<TableRow> rows, boolean last) implements Answer {

        /** Copies the list. */
        public TablePart {
            rows = List.copyOf(rows);
        }
    }

    /**
     * What a peer of the group can apply.
     *
     * @param events the highest {@code Event.level()} that it knows
     */
    record Abilities(int events) implements Answer {}
}
