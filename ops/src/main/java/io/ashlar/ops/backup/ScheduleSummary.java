package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings that schedules and selectors of all kinds have. The components are fields of their
 * JSON, in reports and in the API.
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record ScheduleSummary(
        @JsonPropertyDescription(PERIOD) String period,
        @JsonPropertyDescription(AT) String at,
        @JsonPropertyDescription(TIME_ZONE) Optional<String> timeZone,
        @JsonPropertyDescription(WEEKDAY) Optional<String> weekday) {

    public static final String PERIOD = "The interval, such as `15min`, `1h`, `1d` or `1w`.";
    public static final String AT =
            "The time of day in `timeZone` from which periods are counted, as `HH:MM`.";
    public static final String TIME_ZONE =
            "A time zone such as `Europe/Berlin`, for a period of at least `3h`. UTC if absent.";
    public static final String WEEKDAY =
            "A weekday such as `sunday`, for a period of whole weeks. Monday if absent.";

    public static ScheduleSummary of(ScheduleSettings settings) {
        return new ScheduleSummary(
                settings.recurrence().every().toString(),
                settings.recurrence().timeOfDay(),
                settings.calendar().map(ScheduleCalendar::timeZone),
                settings.weekday());
    }

    /**
     * Describes the time and the optional settings for all text lists, as in {@code sunday 02:30
     * Europe/Berlin}. It is empty if no optional setting is in use.
     */
    Optional<String> details() {
        return timeZone.map(zone -> weekday.map(day -> day + " ").orElse("") + at + " " + zone);
    }

    /** Returns the names of a schedule's volumes, as far as they are known. */
    static List<String> names(Schedule row, Map<VolumeId, String> names) {
        return row.volumes().stream().flatMap(id -> Stream.ofNullable(names.get(id))).toList();
    }
}
