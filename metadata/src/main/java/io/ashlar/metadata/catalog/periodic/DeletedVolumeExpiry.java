package io.ashlar.metadata.catalog.periodic;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the deleted volumes whose undelete period has ended. Each poll continues where the last one
 * stopped, so its cost does not grow with their number. Not thread-safe.
 *
 * <p>A purge cannot be undone, and any peer's clock may be wrong. So every peer, leader or not,
 * also measures the period on its monotonic clock. The time before its start counts only up to the
 * last cluster event.
 */
public final class DeletedVolumeExpiry {

    private static final int MAX_EXAMINED = 256;
    private static final int MAX_PURGES = 16;

    /** The time in which a machine that has booted with a wrong clock is expected to correct it. */
    private static final long SETTLING_MILLIS = Duration.ofMinutes(15).toMillis();

    private record Deletion(VolumeId volume, long atMillis) {}

    /** One pass over all deleted volumes, with this peer's uptime in ms at each deletion. */
    private record Pass(long startUptime, Map<Deletion, Long> uptimes) {}

    private final long startMillis;
    private final long startNanos;

    /** The time of the last cluster event before the start; 0 if unknown. */
    private long lastEventMillis;

    private Pass current = new Pass(0, new HashMap<>());
    private Pass previous = current;
    private String after = "";

    /** Takes the peer's start, in ms since 1970 and on the monotonic clock. */
    public DeletedVolumeExpiry(long startMillis, long startNanos) {
        this.startMillis = startMillis;
        this.startNanos = startNanos;
    }

    /** Notes new deletions while this peer is not the leader. */
    public void watch(TablesView tables, long nowNanos) {
        due(tables, Long.MIN_VALUE, nowNanos);
    }

    /** Returns the commands to propose at this time of the two clocks. */
    public List<Command> due(TablesView tables, long nowMillis, long nowNanos) {
        long uptime = Duration.ofNanos(nowNanos - startNanos).toMillis();
        tables.news()
                .get(tables.newsRange().next() - 1)
                .filter(event -> event.atMillis() < startMillis)
                .ifPresent(event -> lastEventMillis = event.atMillis());
        if (after.isEmpty()) {
            previous = current;
            current = new Pass(uptime, new HashMap<>());
        }
        List<Command> due = new ArrayList<>();
        List<DeletedVolume> rows = DeletionRule.page(tables, "", after, MAX_EXAMINED);
        for (DeletedVolume row : rows) {
            if (due.size() == MAX_PURGES) {
                return due;
            }
            if (hasExpired(row, nowMillis, uptime)) {
                due.add(
                        new Command.PurgeVolume(
                                row.volume(),
                                row.deletedMillis(),
                                "at the end of its undelete period"));
            }
            after = row.key();
        }
        if (rows.size() < MAX_EXAMINED) {
            after = "";
        }
        return due;
    }

    private boolean hasExpired(DeletedVolume row, long nowMillis, long uptime) {
        long period = row.expiresMillis() - row.deletedMillis();
        long age = uptime - noteDeletion(row);
        return row.expiresMillis() <= nowMillis
                && age >= period
                && uptime >= Math.min(period, SETTLING_MILLIS);
    }

    /** Returns the uptime at a deletion, which is negative if it preceded the start. */
    private long noteDeletion(DeletedVolume row) {
        Deletion deletion = new Deletion(row.volume(), row.deletedMillis());
        long ageAtStart = Math.max(0, lastEventMillis - row.deletedMillis());
        long uptime = previous.uptimes.getOrDefault(deletion, previous.startUptime - ageAtStart);
        current.uptimes.put(deletion, uptime);
        return uptime;
    }
}
