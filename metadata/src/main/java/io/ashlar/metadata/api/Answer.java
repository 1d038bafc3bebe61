package io.ashlar.metadata.api;

import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.Version;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.AuditRow;
import io.ashlar.metadata.model.Avoided;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.ClassUsage;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FoundSnapshot;
import io.ashlar.metadata.model.Freeze;
import io.ashlar.metadata.model.Hold;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JoinTokenRow;
import io.ashlar.metadata.model.LoadSum;
import io.ashlar.metadata.model.MirrorReservation;
import io.ashlar.metadata.model.MoveView;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.PrefixUsage;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.PublishedSubsystem;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.model.RecoverableVolume;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.SealedSecret;
import io.ashlar.metadata.model.SecretTime;
import io.ashlar.metadata.model.SelectedVolume;
import io.ashlar.metadata.model.SelectorStatus;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SettingsRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeContent;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeUsage;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The metadata group's answer to a {@link Command} or a {@link Query}. An answer does not copy its
 * collections, so its creator must not change them afterwards. Those of a decoded answer are
 * unmodifiable.
 */
public sealed interface Answer {

    /** The command succeeded and has no result. */
    record Done() implements Answer {}

    /**
     * The request was refused.
     *
     * @param message the text for an operator, which names the affected object and says what to do
     */
    record Rejected(ErrorCode code, String message) implements Answer {}

    /** The server is registered. */
    record Registered(ClusterId cluster) implements Answer {}

    /** The volume that was created, changed or queried. */
    record Volume(VolumeView view) implements Answer {}

    /**
     * A list of snapshots. The answer to {@code PlanSnapshots} has them in the order of the
     * request.
     */
    record Snapshots(List<SnapshotRow> snapshots) implements Answer {}

    /** Snapshot schedules, oldest first. */
    record Schedules(List<ScheduleRow> schedules) implements Answer {}

    /**
     * The state of the balancer.
     *
     * @param pause why it waits; empty if it does not
     * @param spread the largest difference in fill between two devices of one class, from 0 to 1
     * @param running the moves that are in progress
     * @param planned the moves that it would make next if nothing paused it; empty unless they were
     *     asked for
     * @param problems the drains of devices that cannot complete
     */
    record Balance(
            boolean enabled,
            String pause,
            double spread,
            List<MoveView> running,
            List<MoveView> planned,
            List<Problem> problems)
            implements Answer {}

    /**
     * A list of backup jobs, oldest first. It also has the live runners (the processes that run
     * jobs), and the last successful backups of the requested volumes.
     *
     * @param nowMillis the leader's clock, in ms since 1970; 0 if the leader has only just been
     *     elected
     */
    record Jobs(List<JobRow> jobs, List<RunnerRow> runners, List<BackupRow> backups, long nowMillis)
            implements Answer {}

    /**
     * The caller now holds the volume's lease.
     *
     * @param view the volume's rows. Their in-sync sets can be changed only by the process that
     *     holds the lease in {@code epoch}
     */
    record LeaseGranted(long epoch, VolumeView view) implements Answer {}

    /**
     * The answer to {@code ChangeMembers}: one result for each requested change of an in-sync set,
     * in the order of the request.
     */
    record MembersChanged(List<MemberResult> results) implements Answer {}

    /**
     * The result of one {@link Command.MemberChange}.
     *
     * @param applied whether the preconditions held
     * @param leaseEpoch the volume's current epoch; 0 if the volume no longer exists
     * @param row the extent's current row, whether the change was applied or not; empty if the
     *     volume no longer exists
     */
    record MemberResult(boolean applied, long leaseEpoch, List<ExtentRow> row) {}

    /**
     * Volumes that are not deleted, sorted by name.
     *
     * @param health the health of each volume, in the same order; empty if it was not requested, or
     *     the leader cannot provide it
     * @param next the name after which the next page starts; empty on the last page
     */
    record Volumes(List<VolumeRow> volumes, List<VolumeHealth> health, String next)
            implements Answer {

        /** Creates a complete list without health. */
        public Volumes(List<VolumeRow> volumes) {
            this(volumes, List.of(), "");
        }

        /** Returns the health of the volume at this index, if it was requested. */
        public Optional<VolumeHealth> healthOf(int index) {
            return index < health.size() ? Optional.of(health.get(index)) : Optional.empty();
        }

        /** Returns the name of each volume by its id. */
        public Map<VolumeId, String> names() {
            return volumes.stream().collect(Collectors.toMap(VolumeRow::id, VolumeRow::name));
        }
    }

    /**
     * Servers sorted by name, with their devices.
     *
     * @param usage the space allocated on each device, in the order of {@code devices}
     * @param reports the last heartbeat report of each live server, if details were requested
     * @param problems the problems of servers and schedules, if details were requested
     */
    record Servers(
            List<ServerRow> servers,
            List<DeviceRow> devices,
            List<Usage> usage,
            Map<ServerId, ServerReport> reports,
            List<Problem> problems)
            implements Answer {

        public Optional<ServerRow> server(ServerId id) {
            return servers.stream().filter(row -> row.id().equals(id)).findFirst();
        }

        /** Whether the server is registered and has its session. */
        public boolean isAlive(ServerId id) {
            return server(id).filter(ServerRow::alive).isPresent();
        }

        public List<DeviceRow> devicesOf(ServerId id) {
            return devices.stream().filter(row -> row.server().equals(id)).toList();
        }

        /** Counts the mirrors on the devices that match. */
        public long mirrorsOn(Predicate<DeviceRow> device) {
            return IntStream.range(0, devices.size())
                    .filter(at -> device.test(devices.get(at)))
                    .mapToLong(at -> usage.get(at).mirrors())
                    .sum();
        }

        /** Returns the space that a device's server has reported for it. */
        public Optional<ServerReport.DeviceSpace> spaceOf(DeviceRow device) {
            return reports.getOrDefault(device.server(), ServerReport.NONE).devices().stream()
                    .filter(space -> space.device().equals(device.id()))
                    .findFirst();
        }
    }

    /**
     * The answer to a server's heartbeat.
     *
     * @param registered whether the leader knows this server process; if not, the server must
     *     register again
     * @param sessionTerm how long the server's session lasts without another heartbeat
     * @param handovers the volumes whose leases the server must hand over to other servers
     * @param copyBytesPerSecond this server's share of the cluster-wide limit on resync traffic; 0
     *     for no limit
     * @param warning a description of a problem with this server, which it should log; empty if
     *     there is none
     * @param snapshots the volumes that the server coordinates and for which it must take a
     *     requested snapshot
     * @param reconnects the volumes whose clients must reconnect
     * @param notice a hint about which queries the server should repeat; if it is empty, the server
     *     must poll with all of them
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

        /** Returns a copy with the work that the leader keeps in memory for this server. */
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
     * A request that a volume's clients reconnect.
     *
     * @param number the id of the request; each server acts on an id only once
     * @param awaited the servers that have not acted on it yet
     */
    record Reconnect(VolumeId volume, long number, List<ServerId> awaited) implements Answer {}

    /**
     * A request to hand a volume over to another server.
     *
     * @param epoch the epoch of the current lease
     * @param from the current lease holder
     * @param to the next lease holder
     */
    record Handover(VolumeId volume, long epoch, ServerId from, ServerId to) implements Answer {}

    /**
     * The mirrors that a server should store, and the snapshots of their volumes. The server uses
     * this answer for garbage collection.
     *
     * @param mirrors the ids of the mirrors that are placed on the server
     * @param knownMirrors all mirror ids that were ever allocated. A device deletes a mirror only
     *     if its id is in this set and not in {@code mirrors}. The set is empty if this answer does
     *     not list mirrors
     * @param snapshots the snapshots of these mirrors' volumes; a volume without an entry has none
     * @param knownSnapshots all snapshot ids that were ever allocated. A device deletes a snapshot
     *     only if its id is in this set and not in {@code snapshots}. The set is empty if this
     *     answer does not list snapshots
     * @param snapshotsEnded the number of snapshots removed so far, to pass to the next {@code
     *     ListMirrors}
     * @param mirrorsGone the number of mirrors removed so far, to pass to the next {@code
     *     ListMirrors}
     * @param ended the snapshots that were removed anywhere in the cluster since the previous
     *     answer. An incremental answer has this field instead of {@code snapshots}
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

        /**
         * Returns an answer that lists nothing, because nothing was removed since the previous one.
         */
        public static MirrorsOn unchanged(long snapshotsEnded, long mirrorsGone) {
            return new MirrorsOn(
                    List.of(),
                    KnownIds.NONE,
                    Map.of(),
                    KnownIds.NONE,
                    snapshotsEnded,
                    mirrorsGone,
                    Map.of());
        }
    }

    /**
     * One page of the in-sync mirrors on a device.
     *
     * @param next the cursor with which to request the next page; 0 if this is the last page
     */
    record InSyncMirrors(List<InSyncMirror> mirrors, long next) implements Answer {}

    /** The mirrors that a query has selected. */
    record Mirrors(List<MirrorId> mirrors) implements Answer {}

    /**
     * The status of the cluster and its metadata group.
     *
     * @param peers the metadata peers, as {@code id@host:port}
     * @param leader the id of the leader
     * @param extentsBelowPolicy the number of extents with fewer reachable in-sync mirrors than
     *     their policy requires
     * @param extentsMoving the number of extents with a mirror that is being replaced or moved
     * @param volumesDegraded the number of volumes that have an extent with too few reachable
     *     in-sync mirrors; the first ten are listed in {@code problems}
     * @param problems conditions that need an operator's attention
     * @param reminders further problems, which say nothing about the cluster's health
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
            List<Problem> problems,
            List<Problem> reminders)
            implements Answer {}

    /**
     * Cluster events, as {@code ashlar events} shows them, oldest first.
     *
     * @param next the event number from which to continue reading
     */
    record News(List<NewsRow> rows, long next) implements Answer {}

    /**
     * One part of a copy of the tables.
     *
     * @param last whether this is the final part
     */
    record TablePart(List<TableRow> rows, boolean last) implements Answer {}

    /**
     * The versions that a metadata peer knows, as {@linkplain ClusterVersion#level levels}.
     *
     * @param level the level of the peer's release
     * @param clusterLevel the level of the cluster version; 0 from releases before 0.4.0
     * @param version the peer's software version
     */
    record Versions(int level, int clusterLevel, String version) implements Answer {

        /** Returns the answer of this release for a cluster with this version. */
        public static Versions of(ClusterVersion cluster) {
            return new Versions(ClusterVersion.LATEST.level(), cluster.level(), Version.CURRENT);
        }

        public ClusterVersion clusterVersion() {
            return ClusterVersion.ofLevel(clusterLevel);
        }
    }

    /**
     * The space of background work on one server.
     *
     * @param reservations what its devices must keep for rewrites
     * @param flattens the flattens that it may run, each with the free space that it must leave
     * @param awaited its out-of-sync mirrors for which writes wait. They may use the headroom
     * @param limitsCatchUp always true. A server of 0.3.0 ignores {@code awaited} otherwise
     */
    record Space(
            List<MirrorReservation> reservations,
            Map<VolumeId, Long> flattens,
            List<MirrorId> awaited,
            boolean limitsCatchUp)
            implements Answer {}

    /**
     * A server's progress into or out of maintenance mode. Each list has volume names, sorted.
     *
     * @param risk why the server should not be stopped now, according to the check of its
     *     maintenance window; empty if it may be stopped, or is not in maintenance mode
     * @param leases the volumes that it still coordinates and that another server can take
     * @param resyncing the volumes with a mirror on one of its online devices that is not in sync
     * @param failed the volumes with a mirror on one of its failed devices
     */
    record MaintenanceStatus(
            ServerRow server,
            String risk,
            List<String> leases,
            List<String> resyncing,
            List<String> failed)
            implements Answer {}

    /** The volumes and snapshots that are published to an NVMe host, sorted by id. */
    record Published(List<PublishedSubsystem> subsystems) implements Answer {}

    /** The paths of each publication of a volume and its snapshots to an NVMe host. */
    record HostPathList(List<HostPaths> hosts) implements Answer {}

    /**
     * The state of the NVMe paths through one server.
     *
     * @param connecting whether hosts may be about to connect to it, or its first report is due
     * @param missing a warning for each of the first hosts that should have connected to it
     * @param unchecked the servers of an earlier version, because of which it is unknown whether
     *     this one has a host's last path
     */
    record ServerPaths(boolean connecting, List<String> missing, List<ServerId> unchecked)
            implements Answer {}

    /**
     * API tokens, sorted by name.
     *
     * @param usage what the volumes under each token's prefix use, in the same order; zero for a
     *     token that has neither a prefix nor a quota
     * @param nowMillis the leader's clock, in ms since 1970
     */
    record Tokens(List<TokenRow> tokens, List<Quota> usage, long nowMillis) implements Answer {}

    /**
     * Long operations, newest first.
     *
     * @param started for {@code StartOperation}, whether the running attempt is that caller's
     * @param nowMillis the leader's clock, in ms since 1970
     */
    record Operations(List<OperationRow> operations, boolean started, long nowMillis)
            implements Answer {}

    /**
     * Rewrites that have not ended.
     *
     * @param finished whether the rewrite with the id in the query has finished
     * @param nowMillis the leader's clock, in ms since 1970
     */
    record Rewrites(List<RewriteRow> rows, boolean finished, long nowMillis) implements Answer {}

    /**
     * The space of the cluster.
     *
     * @param prefixes the selected prefix, and the prefixes of tokens that begin with it
     * @param volumes a page of the volumes, largest first, without the lists of their snapshots
     * @param next the cursor of the next page; empty after the last
     */
    record SpaceUsage(
            List<ClassUsage> classes,
            List<PrefixUsage> prefixes,
            List<VolumeUsage> volumes,
            String next)
            implements Answer {}

    /** The space of volumes and their snapshots. */
    record VolumeUsages(List<VolumeUsage> volumes) implements Answer {}

    /** The reasons why snapshots are still needed. */
    record Holds(List<Hold> holds) implements Answer {}

    /** The health of those of the requested volumes that exist. */
    record Conditions(List<VolumeCondition> conditions) implements Answer {}

    /**
     * The numbers of volumes that a fault keeps from their clients.
     *
     * @param unwritable those that are available, but whose writes wait or fail
     */
    record Outages(int unavailable, int unwritable) implements Answer {}

    /**
     * The restore drills of backup schedules.
     *
     * @param jobs their schedules, if a runner has asked
     */
    record Drills(List<DrillRow> drills, List<JobRow> jobs) implements Answer {}

    /**
     * The selectors, oldest first.
     *
     * @param volumes the volumes that match, if the query asked for them
     * @param applying whether the leader has yet to apply a change of selectors or labels
     */
    record Selectors(List<SelectorStatus> selectors, List<SelectedVolume> volumes, boolean applying)
            implements Answer {}

    /** The problems of a volume's schedules. */
    record ScheduleProblems(List<Problem> problems) implements Answer {}

    /** The schedules of one volume. */
    record AppliedSchedules(List<AppliedSchedule> schedules) implements Answer {}

    /** The locations of backup stores. */
    record Stores(List<String> locations) implements Answer {}

    /** The calendars of the schedules that have one. */
    record Calendars(Map<Long, ScheduleCalendar> bySchedule) implements Answer {}

    /**
     * The clients of some volumes.
     *
     * @param complete whether every live server has reported its clients to this leader
     */
    record Clients(List<AttachedClient> clients, boolean complete) implements Answer {}

    /** The snapshots that wait for their volumes' owners. */
    record Freezes(List<Freeze> freezes) implements Answer {}

    /**
     * What the leader knows of a Kubernetes node.
     *
     * @param silentMillis the time since its last heartbeat, but no more than the leader has been
     *     able to receive one
     * @param addresses those of that heartbeat; none if this leader has no recent one
     */
    record NodeState(long silentMillis, List<String> addresses) implements Answer {}

    /** What coordinators should do without. */
    record Avoidance(Avoided avoided) implements Answer {}

    /** The receivers of notifications, by name and without their secrets. */
    record Receivers(List<ReceiverRow> rows) implements Answer {}

    /**
     * Registered backup stores, by name.
     *
     * @param verifications also those of stores that only schedules name
     * @param nowMillis the leader's clock, in ms since 1970
     */
    record NamedStores(List<StoreRow> rows, List<VerificationRow> verifications, long nowMillis)
            implements Answer {}

    /** A page of snapshots, which may be short. {@code next} is empty on the last one. */
    record FoundSnapshots(List<FoundSnapshot> snapshots, String next) implements Answer {}

    /** The contents of those volumes that exist. */
    record Contents(List<VolumeContent> volumes) implements Answer {}

    /**
     * The compressed volumes among those in a query, and the rows of settings of all of them.
     * {@code changes} differs once any volume's setting has changed.
     */
    record CompressedVolumes(long changes, List<VolumeId> volumes, List<SettingsRow> rows)
            implements Answer {}

    /** A page of replication groups. {@code next} is empty on the last one. */
    record Replications(
            List<ReplicationView> groups, String next, ClusterId cluster, long nowMillis)
            implements Answer {}

    /** All remotes. The runner of each is 0 unless it is alive. */
    record Remotes(List<RemoteRow> rows) implements Answer {}

    /** A page of the volumes that can be undeleted. {@code next} is empty on the last one. */
    record DeletedVolumes(List<RecoverableVolume> volumes, String next) implements Answer {}

    /** The cluster's settings for deletion. */
    record Deletion(DeletionSettings settings) implements Answer {}

    /** The encryption setting and the cluster's master keys. */
    record Encryption(EncryptionRow row) implements Answer {}

    /**
     * The settings of a group's volumes here, and those that the other cluster last had as the
     * primary.
     *
     * @param schedules the id of each schedule in {@code own}; 0 if a selector manages it, or it
     *     has other volumes too
     */
    record ComparedSettings(GroupSettings own, List<Long> schedules, GroupSettings peer)
            implements Answer {}

    /**
     * A page of NVMe hosts' keys, the first host of the next page, and how often the table has
     * changed.
     */
    record HostKeyList(List<HostKeyRow> rows, Optional<String> next, long changes)
            implements Answer {}

    /** The identity that a volume has adopted; empty if it has its own. */
    record Identity(Optional<DiskIdentity> adopted) implements Answer {}

    /**
     * The machines and the join tokens.
     *
     * @param list empty if the cluster does not use the built-in authority
     */
    record Machines(Optional<MachineList> list, List<JoinTokenRow> tokens, long nowMillis)
            implements Answer {
        /** The error of a request that needs the list. */
        public static final String NO_LIST =
                "the cluster has no list of machines: it does not use the built-in authority, or no member's 'ashlar agent' is running";
    }

    /** A page of sealed secrets and recorded times. {@code next} is empty on the last one. */
    record Secrets(List<SealedSecret> sealed, List<SecretTime> times, Optional<String> next)
            implements Answer {}

    /** External sources, by the id of their volume. Their rows have the runners' secret tokens. */
    record Sources(List<SourceStatus> sources) implements Answer {}

    /**
     * Records of the audit log, in the order in which they were read.
     *
     * @param next the position at which to continue
     * @param more whether records are left there. The page may be short or empty even so
     */
    record AuditRows(List<AuditRow> rows, long next, boolean more) implements Answer {
        /** Copies the list. */
        public AuditRows {
            rows = List.copyOf(rows);
        }
    }

    /**
     * The past load.
     *
     * @param points oldest first, without the intervals whose load is unknown
     * @param growthBytesPerDay of the used space, if there are enough recent samples
     */
    record History(List<Point> points, long nowMillis, Optional<Long> growthBytesPerDay)
            implements Answer {
        /** Copies the list. */
        public History {
            points = List.copyOf(points);
        }

        /** Returns when no space is left at that growth, if that is within ten years. */
        public Optional<Long> fullMillis() {
            return growthBytesPerDay
                    .filter(growth -> growth > 0)
                    .flatMap(growth ->
                            points.reversed().stream()
                                    .flatMap(point -> point.load.space().stream())
                                    .findFirst()
                                    .map(space ->
                                            (double) (space.usableBytes() - space.usedBytes())
                                                    / growth))
                    .filter(days -> days < 3650)
                    .map(days -> nowMillis + (long) (days * Duration.ofDays(1).toMillis()));
        }

        /** One interval. */
        public record Point(long startMillis, int samples, LoadSum load) {}
    }
}
