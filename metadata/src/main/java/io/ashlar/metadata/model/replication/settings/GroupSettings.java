package io.ashlar.metadata.model.replication.settings;

import io.ashlar.metadata.model.replication.ReplicationRow;
import java.util.List;

/**
 * The settings of a group's volumes at one cluster, and their snapshot schedules.
 *
 * @param outdatedNames in a replica's record of its primary, the replica's volumes whose rename was
 *     refused; otherwise empty
 */
public record GroupSettings(
        List<MemberSettings> volumes, List<MemberSchedule> schedules, List<String> outdatedNames) {

    public static final GroupSettings UNKNOWN = new GroupSettings(List.of(), List.of());

    /** Copies the lists, and checks the indexes. */
    public GroupSettings {
        volumes = List.copyOf(volumes);
        schedules = List.copyOf(schedules);
        outdatedNames = List.copyOf(outdatedNames);
        int count = volumes.size();
        if (count > ReplicationRow.MAX_VOLUMES
                || schedules.stream()
                        .anyMatch(each ->
                                each.everySeconds() < 1
                                        || each.volumes().stream()
                                                .anyMatch(index -> index < 0 || index >= count))) {
            throw new IllegalArgumentException(
                    "a group has too many volumes, or an invalid schedule");
        }
    }

    public GroupSettings(List<MemberSettings> volumes, List<MemberSchedule> schedules) {
        this(volumes, schedules, List.of());
    }

    /**
     * Returns what may be logged. A peer of 0.3.0 would drop the label of missing data, and so
     * diverge.
     */
    public GroupSettings withoutMissingData() {
        return new GroupSettings(
                volumes.stream().map(MemberSettings::withoutMissingData).toList(),
                schedules,
                outdatedNames);
    }

    /** Whether a schedule has a calendar, which earlier releases would drop. */
    public boolean hasCalendars() {
        return schedules.stream().anyMatch(row -> row.calendar().isPresent());
    }
}
