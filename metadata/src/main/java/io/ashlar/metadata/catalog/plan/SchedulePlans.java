package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Decision.Answered;
import io.ashlar.metadata.catalog.plan.Decision.Proposed;
import io.ashlar.metadata.catalog.rules.CalendarRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.StorageQuotaRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Validates the commands for snapshot schedules, and turns them into log events. */
final class SchedulePlans {

    /** The timestamp in snapshot names. It sorts chronologically, and is marked as UTC. */
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH-mm-ss'Z'", Locale.ROOT);

    private static final long DAY = Duration.ofDays(1).toSeconds();

    /**
     * A run waits for the sizes that a quota needs for half its period, and at least this long. It
     * is then recorded as failed.
     */
    private static final Duration SIZES_TIMEOUT = Duration.ofSeconds(30);

    private SchedulePlans() {}

    /** Returns the ids of volumes that are to be snapshotted at the same instant. */
    static List<VolumeId> volumes(TablesView tables, List<String> names) {
        if (names.isEmpty() || names.size() > SnapshotPlans.MAX_PER_GROUP) {
            throw Refusal.invalid(
                    "name 1 to %s volumes, not %s"
                            .formatted(SnapshotPlans.MAX_PER_GROUP, names.size()));
        }
        List<VolumeId> volumes =
                names.stream().map(name -> Views.named(tables, name).id()).toList();
        if (new HashSet<>(volumes).size() < volumes.size()) {
            throw Refusal.invalid("the same volume is listed twice");
        }
        return volumes;
    }

    static Decision set(TablesView tables, LeaderView leader, Command.SetCalendarSchedule c) {
        ScheduleSettings settings = c.settings();
        checkCalendar(settings);
        if (c.inUtc() instanceof Command.SetSchedule snapshots) {
            return set(tables, leader, snapshots, settings.calendar());
        }
        Command.SetJob job =
                new Command.SetJob(
                        c.volumes(),
                        settings.recurrence(),
                        settings.backup().orElseThrow(),
                        c.atMillis());
        return JobPlans.set(tables, leader, job, settings.drillEvery(), settings.calendar());
    }

    static void checkCalendar(ScheduleSettings settings) {
        settings.calendar()
                .flatMap(calendar -> calendar.problem(settings.recurrence().every()))
                .ifPresent(problem -> {
                    throw Refusal.invalid(problem);
                });
    }

    static Decision set(
            TablesView tables,
            LeaderView leader,
            Command.SetSchedule c,
            Optional<ScheduleCalendar> calendar) {
        List<VolumeId> volumes = volumes(tables, c.volumes());
        check(new Recurrence(c.every(), c.atSeconds()));
        Optional<ScheduleRow> before = sameVolumes(tables, c, volumes);
        checkKeep(tables, c, volumes);
        ScheduleRow row =
                new ScheduleRow(
                        before.map(ScheduleRow::id).orElse(tables.cluster().next().nextVolume()),
                        volumes,
                        c.every(),
                        c.atSeconds(),
                        c.keep(),
                        before.map(ScheduleRow::lastMillis).orElse(0L),
                        before.map(ScheduleRow::failure).orElse(""));
        Counters next = tables.cluster().next();
        return before.filter(row::equals).isPresent()
                        && CalendarRule.find(tables, row.id()).equals(calendar)
                        && !SelectorRule.isDerived(tables, row)
                ? new Answered(new Answer.Schedules(List.of(row)))
                : new Proposed(
                        calendar.isPresent()
                                ? new Event.CalendarScheduleSet(next, row, calendar.get())
                                : new Event.ScheduleSet(next, row));
    }

    static void check(Recurrence recurrence) {
        if (ScheduleSettings.isTooLong(recurrence.every())
                || recurrence.atSeconds() < 0
                || recurrence.atSeconds() >= DAY) {
            throw Refusal.invalid(
                    "the period of a snapshot schedule is at most a year, and its start must be a time of day");
        }
    }

    /**
     * Finds the schedule to change. Refuses if a schedule with this period has some of the volumes,
     * but not exactly these. A derived schedule is replaced instead.
     */
    private static Optional<ScheduleRow> sameVolumes(
            TablesView tables, Command.SetSchedule c, List<VolumeId> volumes) {
        for (ScheduleRow row : VolumeSchedules.snapshots(tables, volumes)) {
            if (!row.every().equals(c.every())) {
                continue;
            }
            if (new HashSet<>(row.volumes()).equals(new HashSet<>(volumes))) {
                return Optional.of(row);
            }
            Optional<String> common =
                    row.volumes().stream()
                            .filter(volumes::contains)
                            .findFirst()
                            .map(id -> Views.name(tables, id));
            if (common.isPresent() && !SelectorRule.isDerived(tables, row)) {
                throw Refusal.alreadyExists(
                        "volume '%s' already has a schedule with the period %s, for the volumes %s: remove it first with 'ashlar snapshot unschedule'"
                                .formatted(common.get(), c.every(), names(tables, row)));
            }
        }
        return Optional.empty();
    }

    /**
     * Checks that the snapshots of all schedules of a volume together stay within the volume's
     * snapshot limit. Each schedule needs room for one extra snapshot, because it takes a new one
     * before it deletes the oldest.
     */
    private static void checkKeep(
            TablesView tables, Command.SetSchedule c, List<VolumeId> volumes) {
        if (c.keep() < 1) {
            throw Refusal.invalid("keep at least 1 snapshot, not " + c.keep());
        }
        for (VolumeId volume : volumes) {
            long others =
                    VolumeSchedules.snapshots(tables, List.of(volume)).stream()
                            .filter(row -> !row.every().equals(c.every()))
                            .mapToLong(row -> row.keep() + 1L)
                            .sum();
            if (others + c.keep() >= SnapshotPlans.MAX_PER_VOLUME) {
                throw Refusal.invalid(
                        "volume '%s' can keep %s snapshots of this schedule at most"
                                .formatted(
                                        Views.name(tables, volume),
                                        SnapshotPlans.MAX_PER_VOLUME - 1 - others));
            }
        }
    }

    static String names(TablesView tables, ScheduleRow row) {
        return String.join(",", row.volumes().stream().map(id -> Views.name(tables, id)).toList());
    }

    static Decision remove(TablesView tables, Command.RemoveSchedule c) {
        ScheduleRow row =
                tables.schedules()
                        .get(c.schedule())
                        .orElseThrow(() -> Refusal.notFound("no schedule " + c.schedule()));
        SelectorPlans.checkNotDerived(tables, row.id(), row.volumes());
        return new Proposed(new Event.ScheduleRemoved(c.schedule(), c.snapshots()));
    }

    /**
     * If the snapshots cannot be planned, the reason is recorded, and the schedule waits for its
     * next due time.
     */
    static Decision fire(TablesView tables, LeaderView leader, Command.FireSchedule c) {
        ScheduleRow schedule =
                tables.schedules()
                        .get(c.schedule())
                        .filter(row -> row.lastMillis() != c.moment())
                        .orElseThrow(() ->
                                Refusal.conflict(
                                        "the schedule has already run for this time, or was removed"));
        String name = "auto-" + time(c.now()) + "-" + schedule.every();
        List<Command.WantedSnapshot> wanted =
                schedule.volumes().stream()
                        .map(id -> new Command.WantedSnapshot(Views.name(tables, id), name))
                        .toList();
        try {
            List<SnapshotRow> rows =
                    SnapshotPlans.rows(tables, leader, wanted, c.now(), true).stream()
                            .map(row -> row.of(schedule.id()))
                            .toList();
            Event.ScheduleFired fired =
                    new Event.ScheduleFired(
                            schedule.id(), c.moment(), tables.cluster().next(), rows);
            try {
                StorageQuotaRule.checkSchedule(tables, leader, schedule, fired);
            } catch (Refusal refusal) {
                long halfPeriod = Duration.ofSeconds(schedule.every().seconds()).toMillis() / 2;
                if (c.now() - c.moment() < Math.max(halfPeriod, SIZES_TIMEOUT.toMillis())) {
                    throw refusal;
                }
                return new Proposed(
                        new Event.ScheduleFailed(
                                schedule.id(), c.moment(), refusal.answer().message()));
            }
            return Decision.unlessConflict(tables, leader, fired);
        } catch (Refusal refusal) {
            Answer.Rejected why = refusal.answer();
            if (why.code() == ErrorCode.UNAVAILABLE) {
                throw refusal; // a new leader needs a heartbeat from every server first
            }
            return new Proposed(new Event.ScheduleFailed(schedule.id(), c.moment(), why.message()));
        }
    }

    static String time(long millis) {
        return LocalDateTime.ofEpochSecond(millis / 1000, 0, ZoneOffset.UTC).format(TIME);
    }

    static Decision expire(TablesView tables, Command.ExpireSnapshot c) {
        return new Proposed(new Event.SnapshotExpired(c.volume(), c.snapshot(), c.device()));
    }
}
