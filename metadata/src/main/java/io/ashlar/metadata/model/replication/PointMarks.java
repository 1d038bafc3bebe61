package io.ashlar.metadata.model.replication;

import java.util.List;

/**
 * What is needed to list the changes since a point of one cluster, also after its snapshots were
 * deleted.
 *
 * @param count the number of points that the cluster had then. If it later has fewer, it was rolled
 *     back, and the marks mean nothing
 * @param marks each snapshot's mark, with the cluster's id
 * @param sizes each snapshot's size
 */
public record PointMarks(long point, long count, List<String> marks, List<Long> sizes) {
    /** Copies the lists. */
    public PointMarks {
        marks = List.copyOf(marks);
        sizes = List.copyOf(sizes);
    }

    /** Returns the size of the volume with this index; 0 if it was added after the point. */
    public long size(int volume) {
        return volume < sizes.size() ? sizes.get(volume) : 0;
    }
}
