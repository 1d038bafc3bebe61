package io.ashlar.ops.backup;

import io.ashlar.common.api.Internal;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Copies ranges of a snapshot to a volume. Blocks of zeros take no space there. */
@Internal
public final class SnapshotCopy {

    private static final int PIECE_BYTES = 1 << 20;
    private static final int IN_FLIGHT = 16;
    private static final byte[] ZEROS = new byte[Blocks.SIZE];

    /** Ranges of a volume, which can be listed more than once. */
    public interface Ranges {
        /** Reports the ranges in order. */
        void each(Consumer<SnapshotSource.Changed> use);
    }

    /** The volume that is written. Thread-safe. */
    public interface Target extends RestoreTarget {
        /** Zeros a range and frees its space. */
        void zero(long offset, long length);
    }

    /** Decides what happens to a block that cannot be read. Thread-safe. */
    public interface Unreadable {
        /** Returns if the block is to become zeros, and throws otherwise. */
        void skip(long offset, int length, StorageException cause);
    }

    private SnapshotCopy() {}

    /** Returns the ranges in which a snapshot differs from an earlier one of the same volume. */
    public static Ranges changes(SnapshotSource earlier, SnapshotSource later) {
        return use ->
                later.changes(
                        SnapshotMark.of(earlier.snapshot()), earlier.snapshot().sizeBytes(), use);
    }

    /** Returns the allocated ranges of a snapshot below an offset. */
    public static Ranges allocated(SnapshotSource snapshot, long end) {
        return use -> snapshot.data(0, Math.min(end, snapshot.snapshot().sizeBytes()), use);
    }

    /** Returns the allocated ranges of a volume below an offset, which is at most its size. */
    public static Ranges allocated(BulkExport volume, long end) {
        return use -> SnapshotSource.data(volume, 0, end, use);
    }

    /** Returns those of the ranges that have data. */
    public static Ranges withData(Ranges ranges) {
        return use ->
                ranges.each(run -> {
                    if (run.data()) {
                        use.accept(run);
                    }
                });
    }

    /** Zeros the ranges. */
    public static void zero(Ranges ranges, Target target) {
        try (Ahead<Long> zeroing = new Ahead<>(IN_FLIGHT, _ -> {})) {
            ranges.each(run ->
                    zeroing.add(() -> {
                        target.zero(run.offset(), run.length());
                        return run.length();
                    }));
            zeroing.finish();
        }
    }

    /**
     * Gives the ranges the snapshot's content, and flushes. Bytes beyond the snapshot's size become
     * zeros.
     *
     * @param copied receives the number of bytes that are done, on the calling thread
     * @return the total length of the ranges
     */
    public static long copy(
            SnapshotSource snapshot, Ranges ranges, Target target, LongConsumer copied) {
        return copy(
                snapshot::open,
                ranges,
                target,
                copied,
                (_, _, cause) -> {
                    throw cause;
                });
    }

    /**
     * Like {@link #copy(SnapshotSource, Ranges, Target, LongConsumer)}, but lets the caller skip
     * unreadable blocks.
     */
    public static long copy(
            SnapshotSource snapshot, Ranges ranges, Target target, Unreadable unreadable) {
        return copy(snapshot::open, ranges, target, _ -> {}, unreadable);
    }

    static long copy(
            Supplier<BulkClient> connect,
            Ranges ranges,
            Target target,
            LongConsumer copied,
            Unreadable unreadable) {
        long[] bytes = {0};
        try (BulkClient source = connect.get();
                Ahead<Integer> writing =
                        new Ahead<>(
                                IN_FLIGHT,
                                count -> {
                                    bytes[0] += count;
                                    copied.accept(bytes[0]);
                                })) {
            ranges.each(run -> {
                for (long at = run.offset(); at < run.end(); at += PIECE_BYTES) {
                    long from = at;
                    int length = (int) Math.min(PIECE_BYTES, run.end() - at);
                    writing.add(() -> write(from, read(source, from, length, unreadable), target));
                }
            });
            writing.finish();
        }
        target.flush();
        return bytes[0];
    }

    private static byte[] read(BulkClient source, long at, int length, Unreadable unreadable) {
        int stored = Math.clamp(source.bytes() - at, 0, length);
        try {
            return Arrays.copyOf(stored == 0 ? ZEROS : source.read(at, stored), length);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.IO) {
                throw e;
            }
            byte[] data = new byte[length];
            if (length <= Blocks.SIZE) {
                unreadable.skip(at, length, e);
                return data;
            }
            for (int from = 0; from < length; from += Blocks.SIZE) {
                int count = Math.min(Blocks.SIZE, length - from);
                System.arraycopy(read(source, at + from, count, unreadable), 0, data, from, count);
            }
            return data;
        }
    }

    /** Writes data, but frees its blocks of zeros. Returns its length. */
    public static int write(long at, byte[] data, Target target) {
        int length = data.length;
        int from = 0;
        while (from < length) {
            boolean zero = isZero(data, from);
            int end = from;
            while (end < length && isZero(data, end) == zero) {
                end = Math.min(length, end + Blocks.SIZE);
            }
            if (zero) {
                target.zero(at + from, end - from);
            } else {
                target.write(at + from, data, from, end - from);
            }
            from = end;
        }
        return length;
    }

    private static boolean isZero(byte[] data, int from) {
        int count = Math.min(Blocks.SIZE, data.length - from);
        return Arrays.equals(data, from, from + count, ZEROS, 0, count);
    }
}
