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

/** What the metadata group can be asked; answered linearizably by the leader. */
public sealed interface Query {

    /**
     * Living volumes. {@link VolumePages} asks for many.
     *
     * @param health whether to say how many mirrors they have, which costs a look at each extent
     * @param selection which of them
     */
    record ListVolumes(boolean health, VolumeSelection selection) implements Query {

        /** All of them. */
        public ListVolumes(boolean health) {
            this(health, VolumeSelection.ALL);
        }

        /** All of them, without their health. */
        public ListVolumes() {
            this(false);
        }
    }

    /** A volume by its name. */
    record ShowVolume(String name) implements Query {}

    /** A volume by its id. */
    record ReadVolume(VolumeId volume) implements Query {}

    /**
     * Snapshots, those of a volume together. Of where one lies only the first extent's part is
     * told: that it is taken. {@link SnapshotPages} asks for many.
     *
     * @param name which all of them have; empty for any
     * @param after only those behind this one; it need not be there
     * @param most so many at most; 0 for all
     */
    record ListSnapshots(String name, Optional<SnapshotKey> after, int most) implements Query {

        /** All at once. */
        public ListSnapshots() {
            this("", Optional.empty(), 0);
        }
    }

    /**
     * The snapshots of a group that is not taken yet, without where they lie; none if it is, or was
     * given up. Answered when all are as far as {@code stage}, or after a moment as they are.
     */
    record AwaitSnapshots(SnapshotId group, SnapshotGroup.Stage stage) implements Query {}

    /** All schedules of snapshots. */
    record ListSchedules() implements Query {}

    /**
     * Jobs, runners and last good backups. Answered with {@code Jobs}.
     *
     * @param volumes whose jobs and last good backups are listed; empty for all jobs and no backups
     */
    record ListJobs(List<VolumeId> volumes) implements Query {
        /** Copies the list. */
        public ListJobs {
            volumes = List.copyOf(volumes);
        }
    }

    /**
     * Renews a runner's session in the leader's memory. Answered with {@code Jobs}: the runner's
     * own row if it is registered, and the job that it is to run.
     *
     * @param busy whether it cannot start a run now
     */
    record RunnerHeartbeat(long runner, boolean busy) implements Query {}

    /**
     * All servers and devices.
     *
     * @param details whether to say what they have reported, and what is wrong with them
     */
    record ListServers(boolean details) implements Query {

        /** Only what the tables say. */
        public ListServers() {
            this(false);
        }
    }

    /**
     * The mirrors placed on a server, and the snapshots of their volumes.
     *
     * @param snapshotsEnded of an earlier answer: no snapshots are listed if none has ended since
     * @param mirrorsGone the same of mirrors, which are listed with snapshots, too
     * @param incremental whether the answer may name the snapshots that have ended since, instead
     *     of those that remain
     */
    record ListMirrors(ServerId server, long snapshotsEnded, long mirrorsGone, boolean incremental)
            implements Query {

        /** With the snapshots that remain, if any has ended. */
        public ListMirrors(ServerId server, long snapshotsEnded, long mirrorsGone) {
            this(server, snapshotsEnded, mirrorsGone, false);
        }

        /** With the mirrors, whatever has become of them. */
        public ListMirrors(ServerId server, long snapshotsEnded) {
            this(server, snapshotsEnded, -1);
        }

        /** With the snapshots, whatever has become of them. */
        public ListMirrors(ServerId server) {
            this(server, -1, -1);
        }
    }

    /**
     * One page of the in-sync mirrors on a device, in the order of their ids. Left out are mirrors
     * of extents that were never served, and those already known to be rolled back.
     *
     * @param after {@code next} of the previous page; 0 for the first
     */
    record ListInSyncMirrors(DeviceId device, long after) implements Query {}

    /**
     * The volumes that nobody coordinates though a mirror that is out of sync could be brought
     * back, or a snapshot is to be taken, and that this server should coordinate for that: it is
     * the first that is alive and has a mirror in sync.
     */
    record ListNeglected(ServerId server) implements Query {}

    /**
     * The volumes whose lease this server holds and of which mirrors are to move or snapshots are
     * to be taken: their coordinator has to hear of it.
     */
    record ListReplanned(ServerId server) implements Query {}

    /**
     * What has happened.
     *
     * @param from the number of the first row; negative for as many of the newest
     * @param most rows in one answer
     */
    record ReadNews(long from, int most) implements Query {}

    /**
     * All rows of the tables as they were when the first part was asked for.
     *
     * @param copy drawn by who asks; the parts of one copy fit together
     * @param part from 0, one after the other; the last one may be asked for again
     */
    record CopyTables(UUID copy, int part) implements Query {}

    /**
     * The group itself.
     *
     * @param brief whether only the cluster's id, its peers and its settings are of interest: a
     *     server that starts must not wait for a count of what is missing, and hears 0 for it
     */
    record ShowStatus(boolean brief) implements Query {

        /** All that there is to say. */
        public ShowStatus() {
            this(false);
        }
    }

    /**
     * Wants a volume to be handed over without an error at its clients. Answered at once; the
     * holder learns it with its next heartbeat, and the lease shows when it is done. Ask again if
     * it does not: the leader may have changed.
     *
     * @param to which server is to have it; empty to have one chosen
     */
    record WantHandover(String volume, Optional<ServerId> to) implements Query {}

    /**
     * Wants every server to close its clients' connections to a volume once, so that they come back
     * and see its size as it is. Answered at once, with the servers that have yet to do it; they
     * learn it with their heartbeats. Ask again, with the same number, until there are none.
     *
     * @param number drawn by who asks: no server closes connections twice for it
     */
    record WantReconnect(String volume, long number) implements Query {}

    /** A sign of life; counted in the leader's memory, never logged. */
    record Heartbeat(ServerId server, long nonce, ServerReport report) implements Query {

        /** Without a report. */
        public Heartbeat(ServerId server, long nonce) {
            this(server, nonce, ServerReport.NONE);
        }
    }
}
