package io.ashlar.metadata.model;

/** The kind of a cluster event. Each constant lists the {@link NewsRow} fields that it uses. */
public enum NewsKind {
    /** A volume was created. Fields: volume, count (its size in bytes). */
    VOLUME_CREATED,
    /** A volume grew. Fields: volume, count (its new size in bytes). */
    VOLUME_GROWN,
    /**
     * A volume was deleted. Fields: volume, count (until when it can be undeleted, in ms since
     * 1970; 0 if it cannot).
     */
    VOLUME_DELETED,
    /** A snapshot was deleted. Fields: volume, text (the snapshot's name). */
    SNAPSHOT_DELETED,
    /** A planned snapshot was abandoned. Fields: volume, other (its name), text (the reason). */
    SNAPSHOT_FAILED,
    /**
     * A scheduled snapshot was deleted to free space. Fields: volume, other (its name), text (the
     * nearly full device).
     */
    SNAPSHOT_GAVE_WAY,
    /**
     * A schedule could not plan its snapshots. Fields: volume (its first volume), text (the
     * reason).
     */
    SCHEDULE_FAILED,
    /** Another server took over a volume. Fields: volume, server, other (the previous server). */
    VOLUME_TAKEN_OVER,
    /** Mirrors left their in-sync sets. Fields: volume, server, count (the number of extents). */
    MIRROR_LEFT,
    /** Mirrors joined their in-sync sets. Fields: volume, server, count (the number of extents). */
    MIRROR_RETURNED,
    /**
     * Writes may have been lost, after a power loss on all in-sync mirrors or an override. Fields:
     * volume, count (the number of extents).
     */
    WRITES_LOST,
    /**
     * An operator promoted a mirror. Fields: volume, server (of that mirror), text (the operator
     * and the reason).
     */
    OVERRIDDEN,
    /** A server registered for the first time. Field: server. */
    SERVER_JOINED,
    /** A new process registered before the previous session expired. Field: server. */
    SERVER_RESTARTED,
    /** A server's session expired. Field: server. */
    SERVER_GONE,
    /** A server whose session had expired is alive again. Field: server. */
    SERVER_RETURNED,
    /** A server started draining. Field: server. */
    SERVER_DRAINING,
    /** A server stopped draining. Field: server. */
    SERVER_UNDRAINED,
    /** A server was removed from the cluster. Field: server. */
    SERVER_REMOVED,
    /** A device was added. Fields: server, other (the device's path). */
    DEVICE_ADDED,
    /** A device failed. Fields: server, other (the device's path). */
    DEVICE_FAILED,
    /** A failed device is online again. Fields: server, other (the device's path). */
    DEVICE_RETURNED,
    /** A device was removed. Fields: server, other (the device's path). */
    DEVICE_REMOVED,
    /** The cluster's settings changed. No fields. */
    SETTINGS_CHANGED,
    /** A kind that only a later version knows. */
    UNKNOWN,
    /**
     * A device was rolled back. Fields: server, other (the device's path), count (the number of
     * in-sync mirrors affected).
     */
    DEVICE_ROLLED_BACK,
    /**
     * A backup job was created or changed. Fields: volume (its first volume), count (its number of
     * volumes), other (its period), text (its store).
     */
    BACKUP_SCHEDULED,
    /**
     * A backup job was removed. Fields: volume (its first volume), count (its number of volumes),
     * text (its store).
     */
    BACKUP_UNSCHEDULED,
    /**
     * A backup job failed. Fields: volume (its first volume), count (its number of volumes), other
     * (the runner), text (the error).
     */
    BACKUP_FAILED,
    /**
     * A backup job succeeded after a failure. Fields: volume (its first volume), count (its number
     * of volumes), other (the runner), text (its store).
     */
    BACKUP_RECOVERED,
    /**
     * A server entered maintenance mode, or renewed it. Fields: server, count (when it expires, in
     * ms since 1970).
     */
    MAINTENANCE_ENTERED,
    /** A server left maintenance mode. Field: server. */
    MAINTENANCE_EXITED,
    /** A server's maintenance mode expired. Field: server. */
    MAINTENANCE_EXPIRED,
    /**
     * A mirror was moved. Fields: volume, count (the extent's index), server and other (the path)
     * of the target device, text (the source, as {@code server:path}).
     */
    MIRROR_MOVED,
    /** The move of a mirror was cancelled. Fields: as for {@link #MIRROR_MOVED}. */
    MOVE_CANCELLED,
    /** A device started draining. Fields: server, other (the device's path). */
    DEVICE_DRAINING,
    /** A device stopped draining. Fields: server, other (the device's path). */
    DEVICE_UNDRAINED,
    /** A device became slow. Fields: server, other (the device's path), text (its latency). */
    DEVICE_SLOW,
    /** A slow device recovered. Fields: server, other (the device's path). */
    DEVICE_NO_LONGER_SLOW,
    /** A volume was renamed. Fields: volume (its new name), text (its old name). */
    VOLUME_RENAMED,
    /** An API token was created. Fields: text (its name), count (its expiry, in ms since 1970). */
    TOKEN_CREATED,
    /** An API token was revoked. Field: text (its name). */
    TOKEN_REVOKED,
    /**
     * A token made a change for which no other kind can name it. Fields: volume (the first one, if
     * any), other (the token's name), text (what it did).
     */
    API_REQUEST,
    /** A revert, restore or import began to write. Fields: volume, text (its description). */
    REWRITE_STARTED,
    /**
     * A revert, restore or import ended. Fields: volume, other (finished, undone or abandoned),
     * text (its description).
     */
    REWRITE_ENDED,
    /**
     * A restore drill succeeded. Fields: volume (its schedule's first volume), count (the number of
     * volumes), other (the runner), text (the store).
     */
    DRILL_SUCCEEDED,
    /** A restore drill failed. Fields: as for {@link #DRILL_SUCCEEDED}, but text is the error. */
    DRILL_FAILED,
    /** A selector was created or changed. Fields: other (its labels), text (its purpose). */
    SELECTOR_SET,
    /** A selector was removed. Fields: other (its labels), text (its purpose). */
    SELECTOR_REMOVED,
    /**
     * A volume no longer matches a selector. Fields: volume, other (the selector's labels), text
     * (its purpose).
     */
    SELECTOR_UNMATCHED,
    /**
     * A replication group was created or deleted, has another role or a split brain, or has dropped
     * points for space. Fields: volume (its first), other (its name), text.
     */
    REPLICATION_CHANGED,
    /** A deleted volume came back. Fields: volume (its present name), count (its id). */
    VOLUME_UNDELETED,
    /**
     * A deleted volume can no longer be undeleted. Fields: volume, count (its id), text (why,
     * unless a user asked).
     */
    VOLUME_PURGED,
    /** A volume's delete protection was turned on. Field: volume. */
    VOLUME_PROTECTED,
    /** A volume's delete protection was turned off. Field: volume. */
    VOLUME_UNPROTECTED,
    /** The machines or the join tokens changed. Field: text. */
    MACHINES_CHANGED,
    /** The key of an NVMe host was created, rotated, confirmed or removed. Field: text. */
    HOST_KEY_CHANGED,
    /** A backup store was registered, changed or removed. Field: text. */
    STORE_CHANGED,
    /**
     * A volume stopped reading from its external source. Fields: volume, other (copied or
     * abandoned), text (the source's description).
     */
    SOURCE_ENDED,
    /**
     * A snapshot is only crash-consistent, because its freeze failed. Fields: volume, other (its
     * name), text (the reason).
     */
    FREEZE_FAILED,
    /**
     * A job of the API failed. Fields: volume, server, other (the job's kind), text (the error).
     */
    JOB_FAILED;

    /** Whether the field "other" has the name of the token that made the change, if one did. */
    public boolean namesToken() {
        return switch (this) {
            case VOLUME_CREATED,
                    VOLUME_GROWN,
                    VOLUME_DELETED,
                    VOLUME_UNDELETED,
                    VOLUME_PURGED,
                    VOLUME_PROTECTED,
                    VOLUME_UNPROTECTED,
                    VOLUME_RENAMED,
                    SNAPSHOT_DELETED,
                    BACKUP_UNSCHEDULED,
                    SERVER_DRAINING,
                    SERVER_UNDRAINED,
                    SERVER_REMOVED,
                    MAINTENANCE_ENTERED,
                    MAINTENANCE_EXITED,
                    SETTINGS_CHANGED,
                    HOST_KEY_CHANGED,
                    API_REQUEST ->
                    true;
            default -> false;
        };
    }
}
