package io.ashlar.ops.health;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.Warning;

/**
 * The output of {@code ashlar settings}.
 *
 * @param undeletePeriodSeconds 0 if deleted volumes are not kept
 */
public record SettingsReport(
        @JsonUnwrapped StatusReport status,
        long undeletePeriodSeconds,
        boolean deleteSnapshotsForSpace,
        boolean encryption)
        implements Report {

    /** Adds the settings for deletion and encryption to the status. */
    public static SettingsReport of(
            StatusReport status, DeletionSettings deletion, boolean encryption) {
        return new SettingsReport(
                status,
                deletion.undeletePeriod().map(Period::seconds).orElse(0L),
                deletion.deleteSnapshotsForSpace(),
                encryption);
    }

    @Override
    public String text() {
        return status.summary()
                + "\ndeletion  undelete period "
                + (undeletePeriodSeconds == 0 ? "off" : new Period(undeletePeriodSeconds))
                + ", delete snapshots for space "
                + (deleteSnapshotsForSpace ? "on" : "off")
                + "\nencrypt   new volumes "
                + (encryption ? "on" : "off")
                + Warning.text(status.problems());
    }
}
