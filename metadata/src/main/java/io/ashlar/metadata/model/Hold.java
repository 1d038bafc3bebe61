package io.ashlar.metadata.model;

/**
 * One reason why a snapshot is still needed.
 *
 * @param snapshot the snapshot, as {@code VOLUME@NAME}
 * @param id the id with which a hold of the kind {@code PROCESS} is released; empty for the others
 * @param owner what needs the snapshot, for display
 * @param active false if the owner is a process that has stopped sending heartbeats
 */
public record Hold(String snapshot, Kind kind, String id, String owner, boolean active) {

    /** The kinds of owner. */
    public enum Kind {
        /** A rewrite reads the snapshot to finish, or to go back. */
        REWRITE,
        /** A process, such as a manual backup, has placed the hold. */
        PROCESS,
        /** A run of a backup schedule reads it. */
        BACKUP_SCHEDULE,
        /** It is published to an NVMe host. */
        PUBLICATION,
        /** Clones read from it. Its data outlives its deletion. */
        CLONE,
        /** It belongs to a point of a replication group. */
        REPLICATION
    }
}
