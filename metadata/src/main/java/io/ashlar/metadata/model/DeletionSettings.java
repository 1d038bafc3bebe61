package io.ashlar.metadata.model;

import io.ashlar.common.config.Period;
import java.util.Optional;

/**
 * The cluster's settings for deleting data.
 *
 * @param undeletePeriod how long a deleted volume is kept; empty if it is removed at once
 * @param deleteSnapshotsForSpace whether scheduled snapshots may be deleted to relieve a device
 */
public record DeletionSettings(Optional<Period> undeletePeriod, boolean deleteSnapshotsForSpace) {

    /** The settings of a cluster in which they were never changed. */
    public static final DeletionSettings DEFAULT = new DeletionSettings(Optional.empty(), true);

    /** The key of the only row in their table. */
    public static final String KEY = "cluster";
}
