package io.ashlar.metadata.model;

import io.ashlar.common.config.Period;
import java.util.Optional;

/**
 * The cluster's settings for deleting data.
 *
 * @param undeletePeriod how long a deleted volume is kept; empty if it is removed at once
 * @param deleteSnapshotsForSpace whether deleted volumes, a replica's earlier points and scheduled
 *     snapshots may be deleted to relieve a device
 * @param explicit whether a stored row applies as it is. Release 0.3.0 stored its own default for
 *     the setting that the operator did not name. Commands and answers do not use this
 */
public record DeletionSettings(
        Optional<Period> undeletePeriod, boolean deleteSnapshotsForSpace, boolean explicit) {

    /** The settings of a cluster in which they were never changed. */
    public static final DeletionSettings DEFAULT = of(Optional.of(Period.parse("1d")), false);

    /** The key of the only row in their table. */
    public static final String KEY = "cluster";

    /** Returns the settings for a command or an answer. */
    public static DeletionSettings of(
            Optional<Period> undeletePeriod, boolean deleteSnapshotsForSpace) {
        return new DeletionSettings(undeletePeriod, deleteSnapshotsForSpace, /* explicit= */ false);
    }
}
