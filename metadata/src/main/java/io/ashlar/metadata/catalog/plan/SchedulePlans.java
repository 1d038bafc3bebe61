package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.ScheduleCounts;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.StorageQuotaRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Schedule;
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
import java.util.Set;
import java.util.stream.Stream;

/**
 * Validates the commands that set schedules and run those of snapshots, and turns them into log
 * events.
 */
final class SchedulePlans {
    /** The timestamp in snapshot names. It sorts chronologically, and is marked as UTC. */
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH-mm-ss'Z'", Locale.ROOT);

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

    static Plan set(TablesView tables, Command.SetSchedule c) {
        ScheduleSettings settings = c.settings();
        List<VolumeId> volumes = volumes(tables, c.volumes());
        check(tables, settings, volumes);
        Optional<Schedule> before = toChange(tables, settings, volumes);
        if (settings.backup().isEmpty()) {
            volumes.forEach(volume -> checkKeep(tables, settings, volume));
        } else if (before.isEmpty() && ScheduleCounts.roomForJobs(tables) <= 0) {
            throw Refusal.invalid(
                    "a cluster has at most %s backup schedules: name several volumes in one"
                            .formatted(ScheduleCounts.MAX_JOBS));
        }
        if (before.filter(
                        row ->
                                row.volumes().equals(volumes)
                                        && VolumeSchedules.settings(tables, row).equals(settings)
                                        && !SelectorRule.isDerived(tables, row))
                .isPresent()) {
            return new Answered(VolumeSchedules.answer(tables, before.get()));
        }
        Counters next = tables.cluster().next();
        Schedule schedule =
                before.map(row -> row.with(row.id(), volumes, settings))
                        .orElseGet(() ->
                                Schedule.created(
                                        next.nextVolume(), volumes, settings, c.atMillis()));
        return new Proposed(new Event.ScheduleSet(next, schedule, c.atMillis()));
    }

    /** Checks the settings of a schedule for these volumes, or of a selector, which has none. */
    static void check(TablesView tables, ScheduleSettings settings, List<VolumeId> volumes) {
        Refusal.throwIfPresent(ErrorCode.INVALID, settings.problem());
        settings.backup().ifPresent(task -> JobPlans.check(tables, task, volumes));
    }

    /**
     * Finds the schedule to change. Refuses if one with this purpose has some of the volumes, but
     * not exactly these. A derived schedule is replaced instead.
     */
    private static Optional<Schedule> toChange(
            TablesView tables, ScheduleSettings settings, List<VolumeId> volumes) {
        Optional<Schedule> found =
                VolumeSchedules.samePurpose(tables, volumes, settings).stream()
                        .filter(row -> volumes.size() == 1 || !SelectorRule.isDerived(tables, row))
                        .findFirst();
        if (found.isEmpty() || Set.copyOf(found.get().volumes()).equals(Set.copyOf(volumes))) {
            return found;
        }
        throw Refusal.alreadyExists(
                switch (found.get()) {
                    case JobRow job ->
                            "%s already has a schedule for the volumes %s: name exactly these to change it, or remove it with 'ashlar backup unschedule'"
                                    .formatted(job.task().store(), names(tables, job));
                    case ScheduleRow row -> {
                        VolumeId common =
                                row.volumes().stream()
                                        .filter(volumes::contains)
                                        .toList()
                                        .getFirst();
                        yield "volume '%s' already has a schedule with the period %s, for the volumes %s: remove it first with 'ashlar snapshot unschedule'"
                                .formatted(
                                        Views.name(tables, common),
                                        row.every(),
                                        names(tables, row));
                    }
                });
    }

    /** Checks that the snapshots of all schedules of a volume together stay within its limit. */
    private static void checkKeep(TablesView tables, ScheduleSettings settings, VolumeId volume) {
        long maximum =
                maxKeep(
                        settings,
                        VolumeSchedules.all(tables, List.of(volume)).stream()
                                .map(Schedule::settings));
        if (settings.keep() > maximum) {
            throw Refusal.invalid(
                    "volume '%s' can keep %s snapshots of this schedule at most"
                            .formatted(Views.name(tables, volume), maximum));
        }
    }

    /**
     * Returns the most snapshots that a schedule can keep beside the others of its volume. Each
     * needs room for an extra one, because it takes a new snapshot before it deletes the oldest.
     */
    static long maxKeep(ScheduleSettings wanted, Stream<ScheduleSettings> existing) {
        long others =
                existing.filter(other ->
                                other.backup().isEmpty()
                                        && !other.purpose().equals(wanted.purpose()))
                        .mapToLong(other -> other.keep() + 1L)
                        .sum();
        return SnapshotPlans.MAX_PER_VOLUME - 1 - others;
    }

    static String names(TablesView tables, Schedule row) {
        return String.join(",", row.volumes().stream().map(id -> Views.name(tables, id)).toList());
    }

    static Plan remove(TablesView tables, Command.RemoveSchedule c) {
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
    static Plan fire(TablesView tables, LeaderView leader, Command.FireSchedule c) {
        ScheduleRow schedule =
                tables.schedules()
                        .get(c.schedule())
                        .filter(row -> row.lastMillis() != c.moment())
                        .orElseThrow(() ->
                                Refusal.conflict(
                                        "the schedule has already run for this time, or was removed"));
        String name = "auto-" + time(c.now()) + "-" + schedule.every();
        try {
            List<SnapshotRow> rows = snapshots(tables, schedule, name, c.now());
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
            return Plan.unlessConflict(tables, leader, fired);
        } catch (Refusal refusal) {

            return new Proposed(
                    new Event.ScheduleFailed(schedule.id(), c.moment(), failure(refusal)));
        }
    }

    /** Returns the snapshots of one run of a schedule. */
    static List<SnapshotRow> snapshots(
            TablesView tables, Schedule schedule, String name, long atMillis) {
        List<Command.WantedSnapshot> wanted =
                schedule.volumes().stream()
                        .map(id -> new Command.WantedSnapshot(Views.name(tables, id), name))
                        .toList();
        return SnapshotPlans.rows(tables, wanted, atMillis, true).stream()
                .map(row -> row.of(schedule.id()))
                .toList();
    }

    /** Returns the failure to record for a refused run. A temporary refusal is thrown again. */
    static String failure(Refusal refusal) {
        if (refusal.answer().code() == ErrorCode.UNAVAILABLE) {
            throw refusal; // a new leader needs a heartbeat from every server first
        }
        return refusal.answer().message();
    }

    static String time(long millis) {
        return LocalDateTime.ofEpochSecond(millis / 1000, 0, ZoneOffset.UTC).format(TIME);
    }

    static Plan expire(TablesView tables, Command.ExpireSnapshot c) {
        return new Proposed(new Event.SnapshotExpired(c.volume(), c.snapshot(), c.device()));
    }
}
