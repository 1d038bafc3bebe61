package io.ashlar.metadata.model;

import java.util.Locale;

/** What an API token may do. Each role from {@link #VIEWER} on includes the ones before it. */
public enum Role {
    /** May only pull the replication groups that are offered to its remote. */
    REPLICATION,
    /** May only read. */
    VIEWER,
    /** May also change volumes, with their snapshots, publications, schedules and backups. */
    VOLUMES,
    /** May also do the daily work on servers and devices: drains and maintenance mode. */
    OPERATOR,

    /** May also do what cannot be undone, and change the cluster's settings. */
    ADMIN;

    /** Whether this role has all rights of the other. */
    public boolean includes(Role other) {
        return other == REPLICATION ? this == REPLICATION : compareTo(other) >= 0;
    }

    /** Returns the name that users see. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
