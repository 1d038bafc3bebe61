package io.ashlar.metadata.catalog.periodic;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the deleted volumes whose undelete period has ended. Each pass continues where the last one
 * stopped, so its cost does not grow with their number. Runs on the leader's loop.
 *
 * <p>A purge cannot be undone, so a forward jump of the clock does not count towards a period.
 */
public final class DeletedVolumeExpiry {

    private static final int MAX_EXAMINED = 256;
    private static final int MAX_PURGES = 16;

    /** A smaller difference between the clocks may come from reading them at different moments. */
    private static final long MIN_JUMP_MILLIS = 10_000;

    /** The time in which a machine that has booted with a wrong clock is expected to correct it. */
    private static final long SETTLING_MILLIS = Duration.ofMinutes(15).toMillis();

    private final long startMillis;
    private final long startNanos;

    /** The sum of the clock's jumps since the start. */
    private long jumpedMillis;

    private long uptimeAtJump;
    private String after = "";

    /** Takes the peer's start, in ms since 1970 and on the monotonic clock. */
    public DeletedVolumeExpiry(long startMillis, long startNanos) {
        this.startMillis = startMillis;
        this.startNanos = startNanos;
    }

    /** Returns the commands to propose at this time of the two clocks. */
    public List<Command> due(TablesView tables, long nowMillis, long nowNanos) {
        long uptime = Duration.ofNanos(nowNanos - startNanos).toMillis();
        long jump = nowMillis - (startMillis + uptime + jumpedMillis);
        if (Math.abs(jump) >= MIN_JUMP_MILLIS) {
            jumpedMillis += jump;
            uptimeAtJump = uptime;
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
        // A whole period without a jump has passed, whatever the clock showed before.
        long ignored = uptime - uptimeAtJump >= period ? 0 : Math.max(0, jumpedMillis);
        return row.expiresMillis() <= nowMillis - ignored
                && uptime >= Math.min(period, SETTLING_MILLIS);
    }
}
