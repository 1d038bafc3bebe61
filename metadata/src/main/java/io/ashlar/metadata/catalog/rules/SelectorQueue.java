package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Map;

/**
 * The volumes that the leader has yet to compare with the selectors. A change of a volume's labels
 * or schedules puts it into a queue, and a change of a selector starts a scan of all volumes. Both
 * are stored, so a new leader continues the work, and an idle one reads no volume.
 */
public final class SelectorQueue {

    private static final String REVISION = "revision";
    private static final String SCAN = "scan";

    /** The length of the queue. Reading an empty queue would pass over its deleted keys. */
    private static final String QUEUED = "queued";

    private static final long FIRST_VOLUME = 1;

    private SelectorQueue() {}

    public static boolean hasWork(TablesView tables) {
        return get(tables, QUEUED) > 0 || scanPosition(tables) != 0;
    }

    /** Returns the number of selector events so far. */
    public static long revision(TablesView tables) {
        return get(tables, REVISION);
    }

    /**
     * Returns the id of the next volume to scan, or 0. A scan also begins when there is room for
     * schedules that a limit has prevented.
     */
    public static long scanPosition(TablesView tables) {
        long position = get(tables, SCAN);
        boolean retry =
                (anyIs(tables, Assignment.State.BACKUP_SCHEDULE_LIMIT)
                                && ScheduleCounts.roomForJobs(tables) > 0)
                        || (anyIs(tables, Assignment.State.SNAPSHOT_SCHEDULE_LIMIT)
                                && ScheduleCounts.roomForSnapshotSchedules(tables) > 0);
        return position == 0 && retry ? FIRST_VOLUME : position;
    }

    private static boolean anyIs(TablesView tables, Assignment.State state) {
        return ScheduleCounts.get(tables, ScheduleCounts.inState(state)) > 0;
    }

    /** Returns the first volumes in the queue. */
    public static List<VolumeId> first(TablesView tables, int maximum) {
        return get(tables, QUEUED) == 0
                ? List.of()
                : tables
                        .table(Schema.SELECTOR_QUEUE)
                        .page(
                                new VolumeId(FIRST_VOLUME),
                                new VolumeId(tables.cluster().next().nextVolume()),
                                maximum)
                        .stream()
                        .map(Map.Entry::getKey)
                        .toList();
    }

    /** Returns the number of a volume's changes since it was last compared. */
    public static long version(TablesView tables, VolumeId volume) {
        return tables.table(Schema.SELECTOR_QUEUE).get(volume).orElse(0L);
    }

    /** Records a change of a volume, unless the cluster has never had a selector. */
    public static void add(Tables tables, VolumeId volume) {
        if (revision(tables) > 0) {
            long version = version(tables, volume);
            tables.put(Schema.SELECTOR_QUEUE, volume, version + 1);
            if (version == 0) {
                put(tables, QUEUED, get(tables, QUEUED) + 1);
            }
        }
    }

    public static void remove(Tables tables, VolumeId volume) {
        if (version(tables, volume) != 0) {
            tables.remove(Schema.SELECTOR_QUEUE, volume);
            put(tables, QUEUED, get(tables, QUEUED) - 1);
        }
    }

    /** Begins a new scan, and makes every planned comparison stale. */
    public static void restartScan(Tables tables) {
        advance(tables, FIRST_VOLUME);
    }

    /** Continues the scan at this position, and makes every planned comparison stale. */
    public static void advance(Tables tables, long position) {
        put(tables, REVISION, revision(tables) + 1);
        put(tables, SCAN, position);
    }

    private static long get(TablesView tables, String name) {
        return tables.table(Schema.SELECTOR_PROGRESS).get(name).orElse(0L);
    }

    private static void put(Tables tables, String name, long value) {
        tables.put(Schema.SELECTOR_PROGRESS, name, value);
    }
}
