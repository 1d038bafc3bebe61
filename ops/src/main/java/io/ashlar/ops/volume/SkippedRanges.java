package io.ashlar.ops.volume;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.ops.backup.store.SnapshotCopy;
import io.ashlar.ops.cluster.PartialFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Collects the blocks of a snapshot that an undo could not read. Thread-safe. */
final class SkippedRanges implements SnapshotCopy.Unreadable {

    private final boolean allowed;
    private final SortedMap<Long, Integer> blocks = new ConcurrentSkipListMap<>();

    SkippedRanges(boolean allowed) {
        this.allowed = allowed;
    }

    @Override
    public void skip(long offset, int length, StorageException cause) {
        if (!allowed) {
            throw PartialFailure.failure(
                    cause,
                    "the previous content cannot be read at offset %d ('rewrite undo --skip-unreadable' writes zeros there)"
                            .formatted(offset));
        }
        blocks.put(offset, length);
    }

    /** Returns the skipped bytes in order, with adjacent blocks joined. */
    List<MissingData.Range> ranges() {
        List<MissingData.Range> ranges = new ArrayList<>();
        blocks.forEach((offset, length) -> {
            boolean adjacent =
                    !ranges.isEmpty()
                            && ranges.getLast().offset() + ranges.getLast().length() == offset;
            long start = adjacent ? ranges.removeLast().offset() : offset;
            ranges.add(new MissingData.Range(start, offset + length - start));
        });
        return ranges;
    }
}
