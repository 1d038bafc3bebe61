package io.ashlar.ops.backup.store;

import io.ashlar.metadata.model.VolumeRow;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongBinaryOperator;
import java.util.stream.IntStream;

/** A number of bytes for each extent of a volume. Thread-safe. */
public final class ExtentBytes {

    private final VolumeRow volume;
    private final AtomicLongArray bytes;

    /** Starts with 0 in every extent. */
    public ExtentBytes(VolumeRow volume) {
        this.volume = volume;
        this.bytes = new AtomicLongArray(volume.extents().size());
    }

    /** Starts with these numbers, and with 0 in any further extents. */
    public ExtentBytes(VolumeRow volume, List<Long> initial) {
        this(volume);
        for (int i = 0; i < initial.size(); i++) {
            bytes.set(i, initial.get(i));
        }
    }

    /** Counts the ranges that have data. */
    public static ExtentBytes ofData(VolumeRow volume, SnapshotCopy.Ranges ranges) {
        ExtentBytes sum = new ExtentBytes(volume);
        ranges.each(run -> sum.add(run.offset(), run.data() ? run.length() : 0));
        return sum;
    }

    /** Counts a range in the extents that it covers. Bytes beyond the volume are ignored. */
    public void add(long offset, long length) {
        long end = Math.min(offset + length, volume.sizeBytes());
        long at = offset;
        while (at < end) {
            int extent = (int) (at / volume.extentBytes());
            long next = Math.min(end, (extent + 1) * volume.extentBytes());
            bytes.addAndGet(extent, next - at);
            at = next;
        }
    }

    /** Changes the number of the extent at an offset, unless that is beyond the volume. */
    public void addAt(long offset, long change) {
        if (offset < volume.sizeBytes()) {
            bytes.addAndGet((int) (offset / volume.extentBytes()), change);
        }
    }

    /** Returns the result of an operation on each extent's numbers here and in {@code other}. */
    public ExtentBytes combine(ExtentBytes other, LongBinaryOperator operation) {
        return new ExtentBytes(
                volume,
                IntStream.range(0, bytes.length())
                        .mapToObj(i -> operation.applyAsLong(bytes.get(i), other.bytes.get(i)))
                        .toList());
    }

    /** Returns the differences, or 0 where {@code other} has more. */
    public ExtentBytes minus(ExtentBytes other) {
        return combine(other, (mine, theirs) -> Math.max(0, mine - theirs));
    }

    /** Subtracts the same number in each extent, down to 0. */
    public ExtentBytes minusInEach(long count) {
        return new ExtentBytes(
                volume, toList().stream().map(each -> Math.max(0, each - count)).toList());
    }

    /** Returns this fraction of the total, taken from the first extents. */
    public ExtentBytes first(double fraction) {
        ExtentBytes part = new ExtentBytes(volume);
        long left = (long) (fraction * total());
        for (int i = 0; i < bytes.length(); i++) {
            part.bytes.set(i, Math.min(left, bytes.get(i)));
            left -= part.bytes.get(i);
        }
        return part;
    }

    /** Returns the sum of all extents. */
    public long total() {
        return toList().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the current numbers, in the order of the extents. */
    public List<Long> toList() {
        return IntStream.range(0, bytes.length()).mapToObj(bytes::get).toList();
    }
}
