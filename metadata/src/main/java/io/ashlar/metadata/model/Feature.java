package io.ashlar.metadata.model;

/**
 * What a cluster can use only when its processes are recent enough. Metadata peers and servers each
 * report a number, their feature level, and each level includes the lower ones. The two kinds of
 * process count separately. The numbers are sent and stored, and never change.
 */
public enum Feature {
    /** Volumes, leases, servers, in-sync sets, repairs and overrides. */
    ORIGINAL(1, 0),
    /** Removal of servers and devices. */
    REMOVAL(2, 0),
    /** Timestamps in the log, and with them cluster events. */
    TIMESTAMPS(3, 0),
    /** Snapshots, clones and snapshot schedules. */
    SNAPSHOTS(4, 1),
    /** Volumes that are restricted to their nodes. */
    PUBLICATIONS(4, 2),
    /** Changes of a volume's policy. */
    POLICY_CHANGES(4, 0),
    /** Events whose new ids are assigned when they are applied. */
    RENUMBERING(5, 0),
    /** Volumes that are created with I/O limits. */
    INITIAL_LIMITS(5, 0),
    /** Encrypted volumes. */
    ENCRYPTION(5, 3),
    /** Log entries with several events. */
    BATCHES(6, 0),
    /** Device classes, strict zones and a minimum number of copies. */
    MIRROR_RULES(7, 4),
    /** Reports of load, slow and draining devices, and moves of mirrors. */
    BALANCING(7, 4),
    /** Maintenance mode. */
    MAINTENANCE(7, 4),
    /** Flattening of clones on request, and trimming of deleted volumes. */
    FLATTENING(7, 4),
    /** Snapshots that outlive their volume. */
    RETAINED_SNAPSHOTS(7, 0),
    /** Snapshots of a volume that grew after they were planned. */
    GROWN_SNAPSHOTS(7, 0),
    /** Backup schedules, their runners, and records of backups. */
    BACKUP_SCHEDULES(7, 0),
    /** Marks on mirrors that were rolled back. */
    ROLLBACK_DETECTION(7, 0),
    /** NVMe addresses, and publications to NVMe hosts. */
    NVME(8, 5),
    /** Volumes with 4096-byte blocks. */
    BLOCK_SIZES(8, 0),
    /** API tokens. */
    TOKENS(8, 0),
    /** Labels of volumes. */
    LABELS(8, 0),
    /** Renaming of volumes. */
    RENAMING(8, 5),
    /** Rewrites and holds. */
    REWRITES(9, 0),
    /** NVMe subsystems whose NQN has a publication's number. */
    NUMBERED_SUBSYSTEMS(9, 6),
    /** Quotas on stored bytes and snapshots. */
    STORAGE_QUOTAS(10, 0),
    /** Records of certificates that expire soon. */
    CERTIFICATES(10, 0),
    /** Publications that require their NVMe host to authenticate. */
    REQUIRED_AUTHENTICATION(11, 7),
    /** Restore drills. Servers look up a drill's volume with the query for renamed volumes. */
    RESTORE_DRILLS(11, 5),
    /** Selectors, which give schedules to the volumes with certain labels. */
    SELECTORS(11, 0),
    /** Reports of the paths that NVMe hosts have connected. */
    HOST_PATHS(1, 7),
    /** Cancellation of the jobs of the API. */
    CANCELLATION(12, 0),
    /** Backup schedules that only an administrator may change. */
    PROTECTED_SCHEDULES(12, 0),
    /** Changes that depend on a volume's version. */
    CONDITIONS(12, 0),
    /** Labels of snapshots. */
    SNAPSHOT_LABELS(12, 0),
    /** Volumes that show NVMe hosts the identity of their original. */
    DISK_IDENTITIES(14, 9),
    /**
     * Replication groups that gain volumes, keep their points in a planned move, and pass on
     * settings.
     */
    REPLICATED_SETTINGS(14, 0),
    /** Compressed volumes. To the metadata peers, the setting is a label. */
    COMPRESSION(8, 8),

    /** Reservations that devices count in compressed bytes. */
    COMPRESSED_RESERVATIONS(1, 9),
    /** Roles of replication, and lost blocks of snapshots, in the conditions of volumes. */
    REPLICA_HEALTH(14, 0),
    /** Reports of full file systems, and records of the points that are dropped for space. */
    SPACE_ORDER(14, 9),
    /** Records of extents that are flushed and idle, and so lose nothing in a power failure. */
    IDLE_EXTENTS(14, 9),
    /** Replication to another cluster. */
    REPLICATION(13, 8),
    /** The table of volumes' settings, and atomic changes of several settings. */
    VOLUME_SETTINGS(14, 0),
    /** The undelete period, and the cluster's settings for deletion. */
    UNDELETE(14, 9),
    /** Machines and join tokens of the built-in certificate authority. */
    MACHINES(15, 10),
    /** Backup stores that are registered under a name. */
    NAMED_STORES(15, 0),
    /** Schedules with a time zone or a weekday. */
    CALENDAR_SCHEDULES(15, 0),
    /** Checkpoints from which an interrupted restore or revert continues. */
    REWRITE_CHECKPOINTS(15, 0),
    /** Keys of NVMe hosts in the tables. */
    HOST_KEYS(15, 10),
    /** Receivers of notifications. */
    NOTIFICATIONS(15, 0),
    /** API tokens that their use renews. */
    TOKEN_RENEWAL(17, 0),
    /** The last good backup of a volume in each store. */
    BACKUPS_BY_STORE(17, 0),
    /** Removal of old request ids. */
    REQUEST_EXPIRY(15, 0),
    /** Volumes that read from a backup or an NBD export while they copy it. */
    EXTERNAL_SOURCES(16, 11),
    /** Records of the publications that were told of lost writes. */
    LOSSES_BY_PUBLICATION(17, 0),
    /** A minimum of one copy for a volume with three or more mirrors. */
    SINGLE_COPY(17, 0),
    /** A default minimum of copies that waits for the second copy of every extent. */
    DEFERRED_MIN_COPIES(17, 0),
    /** Settings for deletion that give up the undelete period, or data for space. */
    EXPLICIT_DELETION(17, 0),
    /** Health that names the mirrors with bad blocks. */
    DAMAGED_MIRRORS(17, 0);

    private final int peerLevel;
    private final int serverLevel;

    Feature(int peerLevel, int serverLevel) {
        this.peerLevel = peerLevel;
        this.serverLevel = serverLevel;
    }

    /** Returns the level that a metadata peer needs to apply the feature's events. */
    public int peerLevel() {
        return peerLevel;
    }

    /** Returns the level that a server needs; 0 if the feature requires none. */
    public int serverLevel() {
        return serverLevel;
    }

    /** Whether the server that sent this report supports the feature. */
    public boolean supportedBy(ServerReport report) {
        return report.abilities() >= serverLevel;
    }

    /** Returns the level of this version's metadata peers. */
    public static int latestPeerLevel() {
        int level = 0;
        for (Feature feature : values()) {
            level = Math.max(level, feature.peerLevel);
        }
        return level;
    }

    /** Returns the level of this version's servers. */
    public static int latestServerLevel() {
        int level = 0;
        for (Feature feature : values()) {
            level = Math.max(level, feature.serverLevel);
        }
        return level;
    }
}
