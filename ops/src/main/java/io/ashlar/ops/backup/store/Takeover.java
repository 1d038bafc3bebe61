package io.ashlar.ops.backup.store;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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
     * @param volumeId the one among them whose content the successor has
     * @param contentMillis the last instant of that content that the successor has; 0 if it is
     *     unknown
     * @param atMillis the time of the takeover
     */
    record Predecessor(long volumeId, long contentMillis, long atMillis) {

        /** Whether one of these backups was made after the takeover. */
        boolean isInUse(List<Root> roots) {
            return roots.stream().anyMatch(root -> root.backup().atMillis() > atMillis);
        }

        /** Whether a backup is an earlier state of the successor's content. */
        boolean isContinued(Root root) {
            return root.backup().volumeId() == volumeId
                    && root.backup().atMillis() <= contentMillis;
        }
    }

    /**
     * Joins the backups of predecessors with a cluster's own, the oldest first. The clocks of two
     * clusters may differ, so the times decide only if the volume has come back to this cluster.
     */
    List<Root> join(String cluster, List<List<Root>> inherited, List<Root> own) {
        List<Root> earlier = Root.merge(inherited);
        return predecessors.containsKey(cluster)
                ? Root.merge(List.of(earlier, own))
                : Stream.concat(earlier.stream(), own.stream()).toList();
    }

    /** Returns those backups of another volume that are earlier states of this one. */
    List<Root> continued(List<Root> roots) {
        return of(roots)
                .map(predecessor -> roots.stream().filter(predecessor::isContinued).toList())
                .orElse(List.of());
    }

    /** Returns the predecessor that has made these backups, which are all of one volume. */
    Optional<Predecessor> of(List<Root> roots) {
        return Optional.ofNullable(predecessors.get(roots.getLast().backup().cluster()));
    }
}
