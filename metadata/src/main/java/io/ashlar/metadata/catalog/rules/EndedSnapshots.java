package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.model.EndedSnapshot;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A ring buffer of the most recently removed snapshots, so that servers can learn of a deletion
 * without listing all remaining snapshots. The buffer may have gaps, because a metadata peer that
 * runs an earlier version only counts deletions, and does not add them to the buffer. The entries
 * are therefore numbered, so that readers can detect a gap.
 */
public final class EndedSnapshots {

    /**
     * The size of the ring buffer. It is enough for 100 deletions per second during the time
     * between two full listings by a server.
     */
    public static final int CAPACITY = 16_384;

    private EndedSnapshots() {}

    /** Counts and records a removed snapshot. */
    public static void add(Tables tables, SnapshotKey key) {
        long number = tables.cluster().snapshotsEnded();
        tables.put(Schema.ENDED, number % CAPACITY, new EndedSnapshot(number, key));
        tables.putCluster(tables.cluster().withSnapshotsEnded(1));
    }

    /**
     * Returns the snapshots removed after the first {@code count}, or empty unless all of them are
     * recorded.
     */
    public static Optional<List<SnapshotKey>> since(TablesView tables, long count) {
        long wanted = tables.cluster().snapshotsEnded() - count;
        if (count < 0 || wanted < 0 || wanted > CAPACITY) {
            return Optional.empty();
        }
        List<SnapshotKey> keys = new ArrayList<>();
        for (long next = count; next < count + wanted; next = count + keys.size()) {
            long first = next % CAPACITY;
            long last = Math.min(CAPACITY, first + wanted - keys.size()) - 1;
            tables.table(Schema.ENDED)
                    .scan(
                            first,
                            last,
                            (_, row) -> {
                                if (row.number() == count + keys.size()) {
                                    keys.add(row.key());
                                }
                            });
            if (count + keys.size() != next + last - first + 1) {
                return Optional.empty();
            }
        }
        return Optional.of(keys);
    }
}
