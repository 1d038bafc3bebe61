package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Has snapshots taken and ended as schedules ask for it. What is due follows from the tables and
 * the time, so a new leader goes on where the last one was, and what a group missed that was down
 * is made up for with one snapshot. For one thread.
 */
public final class Schedules {

    /** So long coordinators have for a snapshot. */
    private static final Duration SCHEDULED_TIMEOUT = Duration.ofMinutes(1);

    /** Whoever asked for a snapshot by hand has gone away long before. */
    private static final Duration MANUAL_TIMEOUT = Duration.ofMinutes(10);

    /** Until a device has given a snapshot's space back, and its server has said so. */
    private static final Duration RECLAIM_DELAY = Duration.ofSeconds(30);

    /** A device with less free than this part of it, or this many bytes, is about to be full. */
    private static final int RESERVE_DIVISOR = 32;

    private static final long MAX_RESERVE_BYTES = 16L << 30;

    private final Map<Long, ScheduleRow> settled = new HashMap<>();
    private final Map<DeviceId, Long> reclaimedAt = new HashMap<>();
    private final Map<SnapshotId, Long> planned = new HashMap<>();

    /** Nothing is known yet. */
    public Schedules() {}

    /** A new leadership begins: space may be on its way back. */
    public void restart() {
        settled.clear();
        reclaimedAt.clear();
        planned.clear();
    }

    /**
     * What has to be planned now.
     *
     * @param reports what living servers have said last
     * @param now in ms since 1970: says which moment of a rhythm it is
     * @param nanos of any monotonic clock: says how long something takes
     */
    public List<Command> due(
            TablesView tables, Map<ServerId, ServerReport> reports, long now, long nanos) {
        List<ScheduleRow> schedules = tables.schedules().rows();
        List<Command> due = new ArrayList<>();
        Set<Long> inFlight = inFlight(tables, nanos, due);
        for (ScheduleRow schedule : schedules) {
            if (inFlight.contains(schedule.id())) {
                continue; // one after the other
            }
            if (schedule.due(now)) {
                due.add(new Command.FireSchedule(schedule.id(), schedule.moment(now), now));
            } else if (!schedule.equals(settled.get(schedule.id()))) {
                List<Command> surplus = surplus(tables, schedule);
                due.addAll(surplus);
                if (surplus.isEmpty()) {
                    settled.put(schedule.id(), schedule);
                }
            }
        }
        reclaimSpace(tables, reports, nanos, due);
        return due;
    }

    /** Schedules with a snapshot that is to be taken; one that never is ends, whoever asked. */
    private Set<Long> inFlight(TablesView tables, long nanos, List<Command> due) {
        Set<Long> inFlight = new HashSet<>();
        Set<SnapshotId> found = new HashSet<>();
        tables.planned()
                .scan((id, volume) -> {
                    SnapshotRow row =
                            tables.snapshots().get(new SnapshotKey(volume, id)).orElseThrow();
                    found.add(id);
                    // Since this leader saw it: clocks of others, and its own before, may be wrong.
                    long since = planned.computeIfAbsent(id, _ -> nanos);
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

    /** Only what a schedule made ends with it. */
    private static List<Command> surplus(TablesView tables, ScheduleRow schedule) {
        List<Command> surplus = new ArrayList<>();
        for (VolumeId volume : schedule.volumes()) {
            List<SnapshotRow> own =
                    Views.namedSnapshots(tables, volume).stream()
                            .filter(row -> row.schedule() == schedule.id())
                            .toList();
            own.subList(0, Math.max(0, own.size() - schedule.keep()))
                    .forEach(row -> surplus.add(new Command.ExpireSnapshot(volume, row.id(), "")));
        }
        return surplus;
    }

    /** Of each device that is about to be full the oldest snapshot goes, and then one waits. */
    private void reclaimSpace(
            TablesView tables, Map<ServerId, ServerReport> reports, long nanos, List<Command> due) {
        for (ServerReport report : reports.values()) {
            for (ServerReport.DeviceSpace space : report.devices()) {
                long reserve =
                        Math.min(
                                MAX_RESERVE_BYTES,
                                (space.usedBytes() + space.freeBytes()) / RESERVE_DIVISOR);
                boolean waits =
                        Optional.ofNullable(reclaimedAt.get(space.device()))
                                .filter(at -> nanos - at < RECLAIM_DELAY.toNanos())
                                .isPresent();
                if (space.freeBytes() < reserve && !waits) {
                    oldest(tables, space.device())
                            .ifPresent(row -> {
                                reclaimedAt.put(space.device(), nanos);
                                due.add(
                                        new Command.ExpireSnapshot(
                                                row.volume(),
                                                row.id(),
                                                text(tables, space.device())));
                            });
                }
            }
        }
    }

    private static String text(TablesView tables, DeviceId device) {
        DeviceRow row = tables.devices().get(device).orElseThrow();
        return row.path() + " of " + row.server();
    }

    private static Optional<SnapshotRow> oldest(TablesView tables, DeviceId device) {
        Set<VolumeId> found = new HashSet<>();
        tables.placed()
                .scan(
                        DeviceMirror.first(device),
                        DeviceMirror.last(device),
                        (_, at) -> found.add(at.volume()));
        return found.stream()
                .flatMap(volume -> Views.namedSnapshots(tables, volume).stream())
                .filter(row -> row.schedule() != 0 && row.taken())
                .min(
                        Comparator.comparingLong(SnapshotRow::atMillis)
                                .thenComparing(SnapshotRow::id));
    }
}
