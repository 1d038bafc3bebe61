package io.ashlar.ops.replication;

import io.ashlar.common.block.Blocks;
import io.ashlar.metadata.model.replication.PointMarks;
import io.ashlar.ops.backup.store.ExtentBytes;
import io.ashlar.ops.backup.store.StoredEstimate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/** One side's point in a transfer, and what it has changed. One thread at a time lists it. */
final class PointSide {
    private record Listed(int volume, long from, ChangeList list) {}

    private final IntFunction<PointReader> readers;
    private final PointMarks marks;
    private final Optional<PointMarks> since;

    /**
     * The last list of changes (true) and of allocated ranges (false). They are cached, because one
     * list can cover the range of many lists of the other side.
     */
    private final Map<Boolean, Listed> last = new HashMap<>();

    /** {@code since} has its marks at the common point, if there is one. */
    PointSide(IntFunction<PointReader> readers, PointMarks marks, Optional<PointMarks> since) {
        this.readers = readers;
        this.marks = marks;
        this.since = since;
    }

    PointReader reader(int volume) {
        return readers.apply(volume);
    }

    long size(int volume) {
        return marks.size(volume);
    }

    ChangeList changes(int volume, long from) {
        if (since.isEmpty() || since.get().size(volume) == 0) {
            return allocated(volume, from);
        }
        return since.get().marks().equals(marks.marks())
                ? ChangeList.NONE
                : list(volume, Optional.of(since.get().marks().get(volume)), from)
                        .withoutZerosFrom(since.get().sizes().get(volume));
    }

    ChangeList allocated(int volume, long from) {
        return list(volume, Optional.empty(), from);
    }

    /** Returns what data of this point will take at the replica, which may compress it. */
    ExtentBytes stored(int volume, StoredEstimate estimate) {
        return estimate.stored(
                Math.min(PointReader.MAX_RANGES, PointReader.MAX_BYTES / Blocks.SIZE),
                offsets ->
                        readers.apply(volume)
                                .read(
                                        offsets.stream()
                                                .map(offset ->
                                                        new ChangedRange(offset, Blocks.SIZE, true))
                                                .toList()));
    }

    private ChangeList list(int volume, Optional<String> mark, long from) {
        long size = marks.size(volume);
        if (from >= size) {
            return ChangeList.NONE;
        }
        Listed known = last.get(mark.isPresent());
        if (known != null
                && known.volume == volume
                && known.from <= from
                && from < known.list.next()) {
            return known.list.from(from);
        }
        ChangeList list = reader(volume).changes(mark, from).checked(from, size);
        last.put(mark.isPresent(), new Listed(volume, from, list));
        return list;
    }
}
