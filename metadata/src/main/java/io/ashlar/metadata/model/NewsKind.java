package io.ashlar.metadata.model;

/** What has happened; the fields of a {@link NewsRow} that each has are named here. */
public enum NewsKind {
    /** volume, count: its bytes. */
    VOLUME_CREATED,
    /** volume, count: its bytes from now on. */
    VOLUME_GROWN,
    /** volume. */
    VOLUME_DELETED,
    /** volume, text: its name. */
    SNAPSHOT_DELETED,
    /** volume, other: its name, text: why it was given up. */
    SNAPSHOT_FAILED,
    /** volume, other: its name, text: the device that was about to be full. */
    SNAPSHOT_GAVE_WAY,
    /** volume: the schedule's first, text: why it could take no snapshot. */
    SCHEDULE_FAILED,
    /** volume, server, other: who coordinated it before. */
    VOLUME_TAKEN_OVER,
    /** volume, server, count: of how many extents its mirror left the in-sync set. */
    MIRROR_LEFT,
    /** volume, server, count: of how many extents its mirror is in sync again. */
    MIRROR_RETURNED,
    /** volume: all its in-sync mirrors lost what was not flushed. */
    WRITES_LOST,
    /** volume, server: who went on, text: who decided, and why. */
    OVERRIDDEN,
    /** server. */
    SERVER_JOINED,
    /** server: another process of it. */
    SERVER_RESTARTED,
    /** server. */
    SERVER_GONE,
    /** server. */
    SERVER_RETURNED,
    /** server. */
    SERVER_DRAINING,
    /** server. */
    SERVER_UNDRAINED,
    /** server. */
    SERVER_REMOVED,
    /** server, other: its path. */
    DEVICE_ADDED,
    /** server, other: its path. */
    DEVICE_FAILED,
    /** server, other: its path. */
    DEVICE_RETURNED,
    /** server, other: its path. */
    DEVICE_REMOVED,
    /** Of the cluster. */
    SETTINGS_CHANGED,
    /** Of a later version. */
    UNKNOWN,
    /**
     * server, other: the device's path, count: how many of its in-sync mirrors were rolled back.
     */
    DEVICE_ROLLED_BACK,
    /** volume: the job's first, count: of its volumes, other: its period, text: its store. */
    BACKUP_SCHEDULED,
    /** volume: the job's first, count: of its volumes, text: its store. */
    BACKUP_UNSCHEDULED,
    /** volume: the job's first, count: of its volumes, other: the runner, text: what went wrong. */
    BACKUP_FAILED,
    /** volume: the job's first, count: of its volumes, other: the runner, text: its store. */
    BACKUP_RECOVERED
}
