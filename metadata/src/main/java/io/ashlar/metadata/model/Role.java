package io.ashlar.metadata.model;

import io.ashlar.common.api.Internal;

/** What an API token may do. Each role includes the ones before it. */
@Internal
public enum Role {
    /** May only read. */
    VIEWER,
    /** May also change volumes, with their snapshots, publications, schedules and backups. */
    VOLUMES,
    /** May also change servers, devices, maintenance mode and settings. */
    ADMIN
}
