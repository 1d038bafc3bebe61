package io.ashlar.metadata.catalog;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.FreezeRule;
import io.ashlar.metadata.catalog.rules.HoldRule;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.RewriteRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Runs snapshot schedules on the leader. It starts snapshots that are due, deletes those beyond the
 * number to keep, and abandons those that are not taken in time. Not thread-safe.
 *
 * <p>Due work is derived from the tables and the time, so a new leader continues where the previous
 * one stopped. If several due times are missed during an outage, only one snapshot is taken
 * afterwards.
 */
public final class Schedules {

    /** The time that coordinators have to take a scheduled snapshot. */
    private static final Duration SCHEDULED_TIMEOUT = Duration.ofMinutes(1);

    /**
     * The time that coordinators have to take a manual snapshot. The requester has given up long
     * before this time is over.
     */
    private static final Duration MANUAL_TIMEOUT = Duration.ofMinutes(10);

    /**
     * The maximum number of snapshots in progress before further runs wait. Schedules are due at
     * the same moments, and thousands of snapshots at once would not be taken within their timeout.
     */
    private static final int MAX_IN_PROGRESS = 256;

    /**
     * After this time a snapshot no longer counts as in progress; its volume may be unavailable.
     */
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(10);

    private final Sweep sweep = new Sweep();
    private final NavigableMap<Long, ScheduleRow> settled = new TreeMap<>();
    private final Map<SnapshotId, Long> planned = new HashMap<>();
    private final QuotaCheckQueue quotaChecks = new QuotaCheckQueue();

    /** The number of the poll that last proposed a run of each schedule. */
    private final NavigableMap<Long, Long> proposedIn = new TreeMap<>();

    /** The due schedules that are next in turn, which each poll reads in addition to its page. */
    private List<Long> backlog = List.of();

    private long polls;

    /** Resets the in-memory state after an election. */
    public void restart() {
        settled.clear();
        planned.clear();
        proposedIn.clear();
    }

    /**
     * Returns the commands to propose now.
     *
     * @param now the time in ms since 1970, which decides which schedules are due
     * @param nanos a monotonic time, which measures timeouts
     */
    public List<Command> due(TablesView tables, long now, long nanos) {
        Map<Long, ScheduleRow> schedules =
                sweep.next(tables.schedules(), List.of(settled, proposedIn));
        backlog.forEach(id -> tables.schedules().get(id).ifPresent(row -> schedules.put(id, row)));
        List<Command> due = new ArrayList<>();
        List<ScheduleRow> runs = new ArrayList<>();
        Set<Long> inFlight = inFlight(tables, nanos, due);
        HoldRule holds = HoldRule.withoutClock(tables);
        for (ScheduleRow schedule : schedules.values()) {
            if (inFlight.contains(schedule.id())) {
                continue; // a schedule has one run in flight at a time
            }
            if (ReplicationRule.pauses(tables, schedule.volumes())
                    || RewriteRule.areBeingFilled(tables, schedule.volumes())) {
                continue;
            }
            // Prune first: if snapshots take longer than the period, the schedule is always due.
            if (!schedule.equals(settled.get(schedule.id()))) {
                List<SnapshotRow> surplus = surplus(tables, schedule);
                surplus.stream()
                        .filter(row -> holds.allows(row, HoldRule.Deletion.RETENTION))
                        .forEach(row ->
                                due.add(new Command.ExpireSnapshot(row.volume(), row.id(), "")));
                if (surplus.isEmpty()) {
                    settled.put(schedule.id(), schedule);
                }
            }
            if (VolumeSchedules.calendar(tables, schedule.id())
                    .due(schedule.recurrence(), schedule.lastMillis(), now)) {
                runs.add(schedule);
            }
        }
        start(tables, runs, now, nanos, due);
        return due;
    }

    /**
     * Starts as many of the due schedules as there is room for. They take turns, because a run that
     * a quota refuses stays due, and would otherwise take the room in every poll.
     */
    private void start(
            TablesView tables, List<ScheduleRow> runs, long now, long nanos, List<Command> due) {
        polls++;
        runs.sort(
                Comparator.comparingLong(this::lastProposal)
                        .thenComparingLong(ScheduleRow::lastMillis));
        long room =
                MAX_IN_PROGRESS
                        - planned.values().stream()
                                .filter(since -> nanos - since < PROGRESS_TIMEOUT.toNanos())
                                .count();
        for (ScheduleRow schedule : quotaChecks.admit(tables, runs, nanos)) {
            if (room > 0) {
                room -= schedule.volumes().size();
                long moment =
                        VolumeSchedules.calendar(tables, schedule.id())
                                .latest(schedule.recurrence(), now);
                due.add(new Command.FireSchedule(schedule.id(), moment, now));
                proposedIn.put(schedule.id(), polls);
            }
        }
        backlog =
                runs.stream()
                        .filter(row -> lastProposal(row) != polls)
                        .limit(MAX_IN_PROGRESS)
                        .map(ScheduleRow::id)
                        .toList();
    }

    private long lastProposal(ScheduleRow schedule) {
        return proposedIn.getOrDefault(schedule.id(), 0L);
    }

    /**
     * Returns the schedules that have a planned snapshot. Also abandons any snapshot that has timed
     * out, scheduled or manual.
     */
    private Set<Long> inFlight(TablesView tables, long nanos, List<Command> due) {
        Set<Long> inFlight = new HashSet<>();
        Set<SnapshotId> found = new HashSet<>();
        tables.table(Schema.PLANNED)
                .scan((id, volume) -> {
                    SnapshotRow row = Views.snapshot(tables, volume, id).orElseThrow();
                    found.add(id);
                    // Measure the timeout from when this leader first saw the snapshot, because
                    // wall clocks may be wrong.
                    long since = planned.computeIfAbsent(id, _ -> nanos);
                    FreezeRule.expiry(tables, row, Duration.ofNanos(nanos - since))
                            .ifPresent(due::add);
                    boolean manual = row.schedule() == 0;
                    boolean first = manual || inFlight.add(row.schedule());
                    Duration timeout = manual ? MANUAL_TIMEOUT : SCHEDULED_TIMEOUT;
                    if (first && nanos - since > timeout.toNanos()) {
                        due.add(
                                new Command.GiveUpSnapshot(
                                        volume,
                                        id,
                                        "it took longer than " + timeout.toSeconds() + " s"));
                    }
                });
        planned.keySet().retainAll(found);
        return inFlight;
    }

    /**
     * Returns a schedule's snapshots beyond the number to keep. Only snapshots that this schedule
     * created are considered.
     */
    private static List<SnapshotRow> surplus(TablesView tables, ScheduleRow schedule) {
        List<SnapshotRow> surplus = new ArrayList<>();
        for (VolumeId volume : schedule.volumes()) {
            List<SnapshotRow> own =
                    Views.namedSnapshots(tables, volume).stream()
                            .filter(row -> row.schedule() == schedule.id())
                            .toList();
            surplus.addAll(own.subList(0, Math.max(0, own.size() - schedule.keep())));
        }
        return surplus;
    }
}
