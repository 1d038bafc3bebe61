package io.ashlar.ops.backup.store;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Says that a cluster's volume continues the backups of its predecessors, which are the earlier
 * volumes with its {@code DiskIdentity}. The names of all components are part of the store's
 * format.
 *
 * @param predecessors by the id of their cluster
 */
record Takeover(long volumeId, Map<String, Predecessor> predecessors) {

    /**
     * The volumes of one cluster that were taken over.
     *
     * @param contentMillis the last instant of their content that the successor has; 0 if it is
     *     unknown
     * @param atMillis the time of the takeover
     */
    record Predecessor(long contentMillis, long atMillis) {

        /** Whether one of these backups was made after the takeover. */
        boolean isInUse(List<Root> roots) {
            return roots.stream().anyMatch(root -> root.backup().atMillis() > atMillis);
        }

        /** Whether a backup is an earlier state of the successor's content. */
        boolean isContinued(Root root) {
            return root.backup().atMillis() <= contentMillis;
        }
    }

    /** Returns the predecessor that has made these backups, which are all of one volume. */
    Optional<Predecessor> of(List<Root> roots) {
        return Optional.ofNullable(predecessors.get(roots.getLast().backup().cluster()));
    }
}
