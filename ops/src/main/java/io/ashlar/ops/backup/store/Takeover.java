package io.ashlar.ops.backup.store;

import java.util.List;
import java.util.Set;

/**
 * Says that a cluster's volume continues the backups of its predecessors, which are the earlier
 * volumes with its {@code DiskIdentity}. The names of the components are part of the store's
 * format.
 *
 * @param clusters the clusters of the predecessors
 * @param contentMillis the instant of the content with which the volume began; 0 if it is unknown
 * @param atMillis the time of the takeover. A predecessor with a later backup is still in use
 */
record Takeover(Set<String> clusters, long contentMillis, long atMillis) {

    /** Whether these backups, which are all of one volume, are a predecessor's. */
    boolean isFrom(List<Root> roots) {
        return clusters.contains(roots.getLast().backup().cluster());
    }

    /** Whether a predecessor has made one of these backups after the takeover. */
    boolean isContradictedBy(List<Root> roots) {
        return roots.stream().anyMatch(root -> root.backup().atMillis() > atMillis);
    }

    /** Whether a predecessor's backup is an earlier state of the volume's content. */
    boolean continues(Root root) {
        return root.backup().atMillis() <= contentMillis;
    }
}
