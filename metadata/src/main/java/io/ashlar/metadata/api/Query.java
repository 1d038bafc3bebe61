package io.ashlar.metadata.api;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotKey;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A request that does not change the mapping tables. The leader answers it linearizably. */
public sealed interface Query {

    /**
     * Lists volumes that are not deleted. Use {@link VolumePages} for long lists.
     *
     * @param health whether to count their mirrors, which reads the row of every extent
     * @param selection the volumes to list
     */
    record ListVolumes(boolean health, VolumeSelection selection) implements Query {

        /** Lists all volumes. */
        public ListVolumes(boolean health) {
            this(health, VolumeSelection.ALL);
        }

        /** Lists all volumes, without their health. */
        public ListVolumes() {
            this(false);
        }
    }

    /** Reads a volume by name. */
    record ShowVolume(String name) implements Query {}

    /** Reads a volume by id. */
    record ReadVolume(VolumeId volume) implements Query {}

    /**
     * Lists snapshots, grouped by volume. Each row has only the snapshot point of its first extent,
     * which is enough to show that it is taken. Use {@link SnapshotPages} for long lists.
     *
     * @param name list only snapshots with this name; empty for all
     * @param after list only snapshots after this key, which need not exist
     * @param most the maximum number of results; 0 for no limit
     */
    record ListSnapshots(String name, Optional<SnapshotKey> after, int most) implements Query {

        /** Lists all snapshots in one answer. */
        public ListSnapshots() {
            this("", Optional.empty(), 0);
        }
    }

    /**
     * A long poll for the progress of a snapshot group. It returns when all snapshots have reached
     * {@code stage}, or after a short timeout. The rows have no snapshot points. The list is empty
     * once the group is taken or abandoned.
     */
    record AwaitSnapshots(SnapshotId group, SnapshotGroup.Stage stage) implements Query {}

    /** Lists all snapshot schedules. */
    record ListSchedules() implements Query {}

    /**
     * Lists jobs, runners and last good backups. Answered with {@code Jobs}.
     *
     * @param volumes the volumes whose jobs and backups to list; empty for all jobs and no backups
     */
    record ListJobs(List<VolumeId> volumes) implements Query {
        /** Copies the list. */
        public ListJobs {
            volumes = List.copyOf(volumes);
        }
    }

    /**
     * Renews a runner's session in the leader's memory. Answered with {@code Jobs}: the runner's
     * own row if it is registered, and the job assigned to it.
     *
     * @param busy whether the runner cannot start a run now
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
     * @param snapshotsEnded the value from the previous answer; snapshots are listed only if one
     *     was removed since
     * @param mirrorsGone the value from the previous answer; mirrors are listed if one was removed
     *     since, and with every full list of snapshots
     * @param incremental whether the answer may list the removed snapshots instead of the remaining
     *     ones
     */
    record ListMirrors(ServerId server, long snapshotsEnded, long mirrorsGone, boolean incremental)
            implements Query {

        /** Requests a full list of snapshots if any was removed. */
        public ListMirrors(ServerId server, long snapshotsEnded, long mirrorsGone) {
            this(server, snapshotsEnded, mirrorsGone, false);
        }

        /** Requests the mirrors unconditionally. */
        public ListMirrors(ServerId server, long snapshotsEnded) {
            this(server, snapshotsEnded, -1);
        }

        /** Requests the mirrors and the snapshots unconditionally. */
        public ListMirrors(ServerId server) {
            this(server, -1, -1);
        }
    }

    /**
     * Lists one page of the in-sync mirrors on a device, sorted by id. Mirrors of extents that were
     * never served are omitted, and so are mirrors already known to be rolled back.
     *
     * @param after the {@code next} value of the previous page; 0 for the first page
     */
    record ListInSyncMirrors(DeviceId device, long after) implements Query {}

    /**
     * Lists volumes that have no coordinator but need one, and that this server should take over. A
     * volume needs a coordinator for a resync, a mirror move, an override, a planned snapshot, or
     * to copy its parent's data. The live server with an in-sync mirror whose name sorts first is
     * chosen.
     */
    record ListNeglected(ServerId server) implements Query {}

    /**
     * Lists volumes that this server coordinates and whose rows it must read again, for example
     * because a mirror moves, a snapshot is planned or the volume has grown.
     */
    record ListReplanned(ServerId server) implements Query {}

    /**
     * Reads cluster events.
     *
     * @param from the number of the first event; -n for the newest n events
     * @param most the maximum number of events in the answer
     */
    record ReadNews(long from, int most) implements Query {}

    /**
     * Reads one part of a consistent copy of the tables, as of the request for the first part.
     *
     * @param copy an id chosen by the caller, the same for all parts of a copy
     * @param part the part number, in sequence from 0; the previous part may be requested again
     */
    record CopyTables(UUID copy, int part) implements Query {}

    /**
     * Reads the cluster's status.
     *
     * @param brief return only the cluster's id, peers and settings, and 0 for all counts. A
     *     starting server uses this so that it does not wait for degraded volumes to be counted
     */
    record ShowStatus(boolean brief) implements Query {

        /** Requests the full status. */
        public ShowStatus() {
            this(false);
        }
    }

    /**
     * Requests a handover of a volume, without errors for its clients. The answer comes at once.
     * The lease holder learns of the request with its next heartbeat, and the lease shows when the
     * handover is complete. Repeat the query until then, because a new leader does not know of it.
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
    record Heartbeat(ServerId server, long nonce, ServerReport report) implements Query {

        /** Creates a heartbeat without a report. */
        public Heartbeat(ServerId server, long nonce) {
            this(server, nonce, ServerReport.NONE);
        }
    }
}
