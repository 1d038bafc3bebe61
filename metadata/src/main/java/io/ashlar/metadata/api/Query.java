package io.ashlar.metadata.api;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.HistoryPeriod;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.UnlistedMirror;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A request that does not change the mapping tables. The leader answers it linearizably. */
public sealed interface Query {

    /**
     * Lists volumes. Use {@link VolumePages} for long lists.
     *
     * @param health whether to include each volume's counts of in-sync and reachable mirrors, which
     *     requires reading the row of every extent
     * @param selection the volumes to list
     * @param retained whether to include the deleted volumes whose snapshots were kept
     */
    record ListVolumes(boolean health, VolumeSelection selection, boolean retained)
            implements Query {

        /** Lists the selected volumes that are not deleted. */
        public ListVolumes(boolean health, VolumeSelection selection) {
            this(health, selection, false);
        }

        /** Lists all volumes, without their health. */
        public ListVolumes() {
            this(false, VolumeSelection.ALL);
        }
    }

    /**
     * Reads a volume by name.
     *
     * @param retained whether to find a deleted volume too, if its snapshots were kept
     * @param former whether to find a renamed volume by a former name too, as NBD clients do
     */
    record ShowVolume(String name, boolean retained, boolean former) implements Query {

        /** Reads a volume by its current name. */
        public ShowVolume(String name, boolean retained) {
            this(name, retained, false);
        }

        /** Reads a volume that is not deleted. */
        public ShowVolume(String name) {
            this(name, false);
        }
    }

    /** Reads a volume by id. */
    record ReadVolume(VolumeId volume) implements Query {}

    /** Reads a snapshot with all its points, if it exists. Answered with {@code Snapshots}. */
    record ReadSnapshot(VolumeId volume, SnapshotId snapshot) implements Query {}

    /**
     * Lists snapshots, grouped by volume. To keep the answer small, each row has the snapshot point
     * of only its first extent, which is enough to show that the snapshot is taken. Use {@link
     * SnapshotPages} for long lists.
     *
     * @param name the name that the listed snapshots must have; empty for any name
     * @param after the key after which the list starts; no snapshot needs to have this key
     * @param most the maximum number of results; 0 for no limit
     */
    record ListSnapshots(String name, Optional<SnapshotKey> after, int most) implements Query {}

    /**
     * A long poll for the progress of a snapshot group. It returns the group's rows, without their
     * snapshot points, when all snapshots have reached {@code stage} or after a short timeout. The
     * returned list is empty once the group is taken or abandoned.
     */
    record AwaitSnapshots(SnapshotId group, SnapshotGroup.Stage stage) implements Query {}

    /** Lists all snapshot schedules. */
    record ListSchedules() implements Query {}

    /**
     * Asks for the balancer's state, which is answered with {@link Answer.Balance}.
     *
     * @param plan whether to include the moves that it would make next
     */
    record ShowBalance(boolean plan) implements Query {}

    /**
     * Lists backup jobs, the runners that execute them, and the last good backups of volumes.
     * Answered with {@code Jobs}.
     *
     * @param volumes the volumes whose jobs and backups to list; if empty, all jobs are listed but
     *     no backups
     */
    record ListJobs(List<VolumeId> volumes) implements Query {
        /** Copies the list. */
        public ListJobs {
            volumes = List.copyOf(volumes);
        }
    }

    /**
     * Renews a backup runner's session in the leader's memory. The answer is a {@code Jobs} with
     * the runner's own row, if it is registered, and the job that is assigned to it.
     *
     * @param busy whether the runner is currently unable to start a job
     */
    record RunnerHeartbeat(long runner, boolean busy) implements Query {}

    /**
     * Lists all servers and devices.
     *
     * @param details whether to include their heartbeat reports and problems
     */
    record ListServers(boolean details) implements Query {

        /** Lists them without details. */
        public ListServers() {
            this(false);
        }
    }

    /**
     * Lists the mirrors placed on a server, and the snapshots of their volumes.
     *
     * @param snapshotsEnded the count of removed snapshots from the previous answer; snapshots are
     *     listed only if the count has changed
     * @param mirrorsGone the count of removed mirrors from the previous answer; mirrors are listed
     *     only if the count has changed, or if the answer has a full list of snapshots
     * @param incremental whether the answer may list the removed snapshots instead of the remaining
     *     ones
     */
    record ListMirrors(ServerId server, long snapshotsEnded, long mirrorsGone, boolean incremental)
            implements Query {

        /** Requests the mirrors and the snapshots unconditionally. */
        public ListMirrors(ServerId server) {
            this(server, -1, -1, false);
        }
    }

    /**
     * Lists one page of the in-sync mirrors on a device, sorted by id. Mirrors of extents that were
     * never served are omitted, and so are mirrors already known to be rolled back.
     *
     * @param after the {@code next} value of the previous page; 0 for the first page
     */
    record ListInSyncMirrors(DeviceId device, long after) implements Query {}

    /** Lists the mirrors on a server whose extents have no reachable in-sync mirror. */
    record ListOverrideCandidates(ServerId server) implements Query {}

    /** Selects the unlisted mirrors that a recovery may need, so that they must not be deleted. */
    record SelectNeededMirrors(List<UnlistedMirror> mirrors) implements Query {
        /** Copies the list. */
        public SelectNeededMirrors {
            mirrors = List.copyOf(mirrors);
        }
    }

    /**
     * Lists volumes that have no coordinator but need one, and that this server should take over. A
     * volume without clients needs a coordinator to resync or move a mirror, to complete an
     * operator's override, to take a snapshot, or to copy data from its parent snapshot. Among the
     * live servers that have an in-sync mirror, the one whose name sorts first gets the volume.
     */
    record ListNeglected(ServerId server) implements Query {}

    /**
     * Lists volumes that this server coordinates and whose rows it must read again, for example
     * because a mirror moves, a snapshot is planned or the volume has grown.
     */
    record ListReplanned(ServerId server) implements Query {}

    /**
     * Lists the volumes whose leases this server's current process holds, but whose takeovers are
     * not recorded. Either the takeover is in progress, or the process does not know of the grant.
     */
    record ListUnusedLeases(ServerId server) implements Query {}

    /**
     * Reads cluster events, as {@code ashlar events} shows them.
     *
     * @param from the number of the first event to read; a negative value -n selects the newest n
     *     events
     * @param most the maximum number of events in the answer
     */
    record ReadNews(long from, int most) implements Query {}

    /**
     * Reads one part of a consistent copy of the tables. All parts show the tables as they were
     * when the first part was requested.
     *
     * @param copy an id chosen by the caller, the same for all parts of a copy
     * @param part the part number. Parts must be requested in order from 0, but the most recent one
     *     may be requested again
     */
    record CopyTables(UUID copy, int part) implements Query {}

    /**
     * Reads the cluster's status.
     *
     * @param brief whether to return only the cluster's id, peers and settings, with 0 for all
     *     counts. A starting server sets this so that it does not wait for degraded volumes to be
     *     counted
     */
    record ShowStatus(boolean brief) implements Query {

        /** Requests the full status. */
        public ShowStatus() {
            this(false);
        }
    }

    /**
     * Requests that a volume's lease be handed over to another server, without errors for its
     * clients. The leader answers at once, and tells the lease holder in the answer to its next
     * heartbeat. The handover is complete when the volume's lease names the new server. Repeat the
     * query until then, because the request is kept only in the leader's memory and is lost if the
     * leader changes.
     *
     * @param to the target server; empty to let the leader choose
     */
    record WantHandover(String volume, Optional<ServerId> to) implements Query {}

    /**
     * Asks every server to close its client connections to a volume once, so that the clients
     * reconnect and see its current size. The answer comes at once, and lists the servers that have
     * not done so yet. Servers learn of the request with their heartbeats. Repeat the query with
     * the same number until the list is empty.
     *
     * @param number an id chosen by the caller; a server acts on each id only once
     */
    record WantReconnect(String volume, long number) implements Query {}

    /**
     * A server's heartbeat. It renews the session in the leader's memory, and is never written to
     * the log.
     */
    record Heartbeat(ServerId server, long nonce, ServerReport report) implements Query {}

    /** Asks what remains to be done before a server can be stopped, or after it has returned. */
    record ShowMaintenance(ServerId server) implements Query {}

    /** Asks what space is reserved on a server and granted to it. Answered with {@code Space}. */
    record ShowSpace(ServerId server) implements Query {}

    /**
     * Tells the leader which of a server's mirrors have changed in size. Answered with {@code
     * Done}, or with {@code CONFLICT} if the leader lacks an earlier report: the server then starts
     * again at 0.
     *
     * @param number counts the reports; 0 discards the earlier ones
     * @param listed the devices of which the reports so far include every mirror that is not empty
     */
    record ReportSizes(
            ServerId server,
            long nonce,
            long number,
            List<MirrorSpace> changed,
            List<DeviceId> listed)
            implements Query {
        /** Copies the lists. */
        public ReportSizes {
            changed = List.copyOf(changed);
            listed = List.copyOf(listed);
        }
    }

    /**
     * Asks for the space by class and by prefix, and for a page of the volumes, largest first.
     * Answered with {@code SpaceUsage}.
     *
     * @param prefix selects the volumes whose names begin with it
     * @param deviceClass selects the mirrors on the devices of this class; empty for all
     * @param after the previous answer's {@code next}; empty for the first page
     * @param limit the maximum number of volumes, at most {@link #MAX_VOLUMES}
     */
    record ShowUsage(String prefix, String deviceClass, String after, int limit) implements Query {
        /** The maximum number of volumes in an answer. */
        public static final int MAX_VOLUMES = 1000;
    }

    /**
     * Asks for the space of volumes and of each of their snapshots. Answered with {@code
     * VolumeUsages}, which omits the volumes that do not exist.
     *
     * @param volumes at most {@link #MAX_VOLUMES}
     */
    record ShowVolumeUsage(List<VolumeId> volumes) implements Query {
        /** The maximum number of volumes in a query. */
        public static final int MAX_VOLUMES = 32;

        /** Copies the list. */
        public ShowVolumeUsage {
            volumes = List.copyOf(volumes);
        }
    }

    /** Lists everything that is published to an NVMe host. Answered with {@code Published}. */
    record ListPublished(String hostNqn) implements Query {}

    /**
     * Tells the leader which connections of NVMe hosts have changed on a server. Answered like
     * {@link ReportSizes}.
     *
     * @param number counts the reports; 0 discards the earlier ones
     * @param complete whether the reports so far include all of the server's connections
     */
    record ReportPaths(
            ServerId server,
            long nonce,
            long number,
            List<NvmeConnection> changed,
            List<HostSubsystem> closed,
            boolean complete)
            implements Query {
        /** Copies the lists. */
        public ReportPaths {
            changed = List.copyOf(changed);
            closed = List.copyOf(closed);
        }
    }

    /**
     * Lists the paths of the NVMe hosts of a volume and its snapshots. Answered with {@code
     * HostPathList}.
     */
    record ListHostPaths(VolumeId volume) implements Query {}

    /**
     * Asks whether the NVMe hosts have connected to a server. Answered with {@code ServerPaths}.
     */
    record ShowServerPaths(ServerId server) implements Query {}

    /** Lists all API tokens, including expired ones. Answered with {@code Tokens}. */
    record ListTokens() implements Query {}

    /**
     * Lists operations, newest first: at most 1,000, with at most 2 MiB of results. Answered with
     * {@code Operations}.
     *
     * @param id the only operation to list
     * @param token the id of the token whose operations to list; 0 for all tokens
     */
    record ListOperations(Optional<UUID> id, long token) implements Query {

        /** Lists the operations of all tokens. */
        public ListOperations(Optional<UUID> id) {
            this(id, 0);
        }
    }

    /**
     * Lists the rewrites that have not ended. Answered with {@code Rewrites}.
     *
     * @param volume the only volume to consider
     * @param id a rewrite of that volume, of which the answer tells whether it has finished.
     *     Without a volume, this rewrite is also listed if an undelete would bring it back
     */
    record ListRewrites(Optional<VolumeId> volume, Optional<UUID> id) implements Query {}

    /**
     * Lists the reasons why snapshots are still needed. Answered with {@code Holds}.
     *
     * @param volume the only volume to consider
     */
    record ListHolds(Optional<VolumeId> volume) implements Query {}

    /**
     * Asks for a peer's release and the cluster version. The answer is {@link Answer.Versions}. A
     * follower answers it too, but {@link MetadataClient} asks the leader.
     */
    record ShowVersions() implements Query {}

    /**
     * Asks for the health of at most {@link VolumePages#PAGE} volumes. The answer is {@link
     * Answer.Conditions}.
     *
     * @param level the {@linkplain ClusterVersion#level level} of the caller's release
     */
    record ShowConditions(List<VolumeId> volumes, int level) implements Query {
        /** Asks for all kinds of faults that this version has. */
        public ShowConditions(List<VolumeId> volumes) {
            this(volumes, ClusterVersion.LATEST.level());
        }

        /** Copies the list. */
        public ShowConditions {
            volumes = List.copyOf(volumes);
        }
    }

    /** Asks how many volumes cannot be read or written. The answer is {@link Answer.Outages}. */
    record CountOutages() implements Query {}

    /**
     * Lists the restore drills of backup schedules. The answer is {@link Answer.Drills}.
     *
     * @param jobs the ids of the schedules; empty for all
     */
    record ListDrills(List<Long> jobs) implements Query {
        /** Copies the list. */
        public ListDrills {
            jobs = List.copyOf(jobs);
        }
    }

    /**
     * Asks for the drill that a runner is running, or else for one that it may claim. The answer is
     * {@link Answer.Drills}, with at most one drill and its schedule.
     */
    record NextDrill(long runner) implements Query {}

    /**
     * Lists the selectors. The answer is {@link Answer.Selectors}.
     *
     * @param assignments whether to list their volumes too
     */
    record ListSelectors(boolean assignments) implements Query {}

    /**
     * Asks for the problems of one volume's schedules, including those that the status reports only
     * for a whole selector. The answer is {@link Answer.ScheduleProblems}.
     */
    record ListScheduleProblems(String volume) implements Query {}

    /**
     * Lists the stores to which an administrator's schedules back up the volume of this name. The
     * answer is {@link Answer.Stores}.
     */
    record ListProtectedStores(String volume) implements Query {}

    /** Lists the registered stores, without secrets. The answer is {@link Answer.NamedStores}. */
    record ListStores() implements Query {}

    /** Tells the leader all clients of a server, for {@link ListClients}. */
    record ReportClients(ServerId server, long nonce, List<AttachedClient> clients)
            implements Query {
        /** Copies the list. */
        public ReportClients {
            clients = List.copyOf(clients);
        }
    }

    /**
     * Asks whether a client without a publication may write, and counts it as attached if so. It is
     * refused with {@code CONFLICT} while such a client on another machine is attached.
     *
     * @param migration whether it is the destination of a live migration, which is always admitted
     */
    record AdmitClient(AttachedClient client, boolean migration) implements Query {}

    /** Lists the snapshots that wait for a freeze. The answer is {@link Answer.Freezes}. */
    record ListFreezes() implements Query {}

    /** Lists the clients of these volumes. The answer is {@link Answer.Clients}. */
    record ListClients(List<VolumeId> volumes) implements Query {
        /** Copies the list. */
        public ListClients {
            volumes = List.copyOf(volumes);
        }
    }

    /**
     * The heartbeat of a CSI node plugin. The answer is the {@link Answer.NodeState} before it.
     *
     * @param addresses the IP addresses of the node's interfaces
     */
    record NodeHeartbeat(String node, List<String> addresses) implements Query {
        /** Copies the list. */
        public NodeHeartbeat {
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * Asks for the {@link Answer.NodeState} of a Kubernetes node.
     *
     * @param volumes volumes that only this node uses, so that their writes count as heartbeats
     */
    record ShowNode(String node, List<String> volumes) implements Query {
        /** Copies the list. */
        public ShowNode {
            volumes = List.copyOf(volumes);
        }
    }

    /**
     * Tells the leader the problems that a process has found in Kubernetes. They replace those of
     * its previous report. The answer is {@link Answer.Done}.
     *
     * @param reporter a random number that identifies the process
     */
    record ReportProblems(long reporter, List<Problem> problems) implements Query {
        /** Copies the list. */
        public ReportProblems {
            problems = List.copyOf(problems);
        }
    }

    /** Asks which servers and devices to avoid. The answer is {@link Answer.Avoidance}. */
    record ShowAvoided() implements Query {}

    /** Lists the receivers of notifications. The answer is {@link Answer.Receivers}. */
    record ListReceivers() implements Query {}

    /**
     * Reads a store with its sealed secrets. The answer is {@link Answer.NamedStores}, with one row
     * or none.
     */
    record ReadStore(String name) implements Query {}

    /**
     * Reads the calendars of the schedules with these ids. The answer is {@link Answer.Calendars}.
     */
    record ListCalendars(List<Long> schedules) implements Query {
        /** Copies the list. */
        public ListCalendars {
            schedules = List.copyOf(schedules);
        }
    }

    /** Lists the schedules of one volume. The answer is {@link Answer.AppliedSchedules}. */
    record ListAppliedSchedules(VolumeId volume) implements Query {}

    /**
     * Reads the first {@code most} important cluster events from the number {@code from} that
     * {@link ReadNews} no longer returns. The answer is {@link Answer.News}, whose numbers have
     * gaps.
     */
    record ReadOlderNewsPage(long from, int most) implements Query {}

    /**
     * Reads a page of snapshots, by the names of their volumes and then by age. The answer is
     * {@link Answer.FoundSnapshots}.
     *
     * @param prefix the beginning of {@code VOLUME@NAME}
     * @param id the id of a snapshot or of its group; 0 for any
     * @param after the {@code next} of the previous page; empty for the first
     */
    record FindSnapshots(String prefix, long id, String after, int most) implements Query {}

    /**
     * Asks for the parents and the used bytes of at most {@link VolumePages#PAGE} volumes. The
     * answer is {@link Answer.Contents}.
     */
    record ShowContents(List<VolumeId> volumes) implements Query {
        /** Copies the list. */
        public ShowContents {
            volumes = List.copyOf(volumes);
        }
    }

    /**
     * Asks which of some volumes are compressed. The answer is {@link Answer.CompressedVolumes}.
     */
    record ShowCompression(List<VolumeId> volumes) implements Query {
        /** Copies the list. */
        public ShowCompression {
            volumes = List.copyOf(volumes);
        }
    }

    /** Reads a page of replication groups by name. The answer is {@link Answer.Replications}. */
    record ListReplications(String prefix, String after, int most) implements Query {}

    /** Lists the remotes. The answer is {@link Answer.Remotes}. */
    record ListRemotes() implements Query {}

    /**
     * Reads a page of the volumes that can be undeleted, by {@code NAME~ID}. The answer is {@link
     * Answer.DeletedVolumes}.
     */
    record ListDeletedVolumes(String prefix, String after, int limit) implements Query {
        /** The maximum length of a page. */
        public static final int MAX_VOLUMES = 100;
    }

    /** Reads the cluster's settings for deletion. The answer is {@link Answer.Deletion}. */
    record ShowDeletion() implements Query {}

    /** Asks for the encryption setting, and for the cluster's master keys without their secrets. */
    record ShowEncryption() implements Query {}

    /** Like {@link ShowEncryption}, with the sealed keys. */
    record ReadMasterKeys() implements Query {}

    /**
     * Asks for the settings of a replication group's volumes. The answer is {@link
     * Answer.ComparedSettings}.
     */
    record CompareSettings(String name) implements Query {}

    /**
     * Lists the keys of the NVMe hosts from this NQN on. The answer is {@link Answer.HostKeyList}.
     */
    record ListHostKeys(String first, int limit) implements Query {
        /** The maximum length of a page. */
        public static final int MAX_ROWS = 500;
    }

    /** Asks which identity a volume shows to hosts. The answer is {@link Answer.Identity}. */
    record ReadIdentity(VolumeId volume) implements Query {}

    /** Lists the machines and the join tokens. The answer is {@link Answer.Machines}. */
    record ListMachines() implements Query {}

    /** Lists the sealed secrets after a subject. The answer is {@link Answer.Secrets}. */
    record ListSecrets(String after) implements Query {}

    /** Lists the external source of one volume, or all. The answer is {@link Answer.Sources}. */
    record ListSources(Optional<VolumeId> volume) implements Query {}

    /**
     * Reads records of the audit log. Answered with {@code AuditRows}.
     *
     * @param position reads from the record of this number on, or backwards from the one before it
     */
    record ReadAudit(long position, boolean backwards, int count, AuditFilter filter)
            implements Query {}

    /**
     * Asks for the past load of a volume, a server, or else the cluster. The answer is {@link
     * Answer.History}.
     */
    record ShowHistory(HistoryPeriod period, Optional<ServerId> server, Optional<VolumeId> volume)
            implements Query {}
}
