package io.ashlar.ops.replication;

import java.util.List;
import java.util.Optional;

/** Reads the snapshot of one volume in a point, of this cluster or the other. Thread-safe. */
public interface PointReader {

    /** The most data in one read. */
    int MAX_BYTES = 1 << 20;

    /** The most ranges in one read. */
    int MAX_RANGES = 256;

    /**
     * Lists some of the changes since a mark, or without one the allocated ranges, from a
     * block-aligned offset on.
     */
    ChangeList changes(Optional<String> since, long from);

    /** Returns the bytes of the ranges, one after the other. */
    byte[] read(List<ChangedRange> ranges);
}
