package io.ashlar.metadata.model;

import java.util.List;

/**
 * What a volume gets from the matching selectors of one {@linkplain ScheduleSettings#purpose
 * purpose}.
 *
 * @param selectors their ids, oldest first
 * @param schedule the id of the snapshot schedule or backup schedule that was derived from them; 0
 *     if there is none. In a blocked state it has the last settings that could be applied
 */
public record Assignment(List<Long> selectors, State state, long schedule) {

    /** Whether the volume has the schedule, or why not. The names are stored. */
    public enum State {
        /** The derived schedule has the selectors' settings. */
        SCHEDULED,
        /** The volume has a schedule of its own for this purpose. */
        OWN,
        /** The schedule is created when the volume's rewrite has ended. */
        REWRITING,
        /** The volume was created for a restore that is neither running nor complete. */
        RESTORING,
        /** The volume is encrypted, and the selectors have no key. */
        NEEDS_KEY,
        /** The volume's schedules would keep more snapshots than a volume can have. */
        TOO_MANY_SNAPSHOTS,
        /** The cluster has its maximum of backup schedules. */
        BACKUP_SCHEDULE_LIMIT,
        /** The cluster has its maximum of snapshot schedules. */
        SNAPSHOT_SCHEDULE_LIMIT;

        /** Whether an operator may have to act before the volume gets its schedule. */
        public boolean blocked() {
            return this != SCHEDULED && this != OWN && this != REWRITING;
        }
    }

    /** Copies the list. */
    public Assignment {
        selectors = List.copyOf(selectors);
    }
}
