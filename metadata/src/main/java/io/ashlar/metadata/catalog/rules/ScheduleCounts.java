package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;

/** The counters in {@link Schema#SCHEDULE_COUNTS}, and the limits on them. */
public final class ScheduleCounts {

    /** The maximum number of backup schedules. It bounds the size of the answer that lists them. */
    public static final int MAX_JOBS = 20_000;

    /** Selectors create no snapshot schedule in a cluster that has this many. */
    public static final int MAX_SNAPSHOT_SCHEDULES = 50_000;

    /** The counter of backup schedules. */
    public static final String JOBS = "jobs";

    /** The counter of snapshot schedules. */
    public static final String SNAPSHOT_SCHEDULES = "schedules";

    private ScheduleCounts() {}

    /** Names the counter of all assignments in a state. */
    public static String inState(Assignment.State state) {
        return state.name();
    }

    /** Names the counter of a selector's volumes in a state. */
    public static String inState(long selector, Assignment.State state) {
        return selector + "/" + state.name();
    }

    /** Names the counter of a selector's derived schedules whose last run had an error. */
    public static String failing(long selector) {
        return selector + "/failing";
    }

    public static long get(TablesView tables, String counter) {
        return tables.table(Schema.SCHEDULE_COUNTS).get(counter).orElse(0L);
    }

    public static void add(Tables tables, String counter, int more) {
        long count = get(tables, counter) + more;
        if (count == 0) {
            tables.remove(Schema.SCHEDULE_COUNTS, counter);
        } else {
            tables.put(Schema.SCHEDULE_COUNTS, counter, count);
        }
    }

    /** Returns how many more backup schedules the cluster can have. */
    public static long roomForJobs(TablesView tables) {
        return MAX_JOBS - get(tables, JOBS);
    }

    /** Returns how many more snapshot schedules the selectors can create. */
    public static long roomForSnapshotSchedules(TablesView tables) {
        return MAX_SNAPSHOT_SCHEDULES - get(tables, SNAPSHOT_SCHEDULES);
    }
}
