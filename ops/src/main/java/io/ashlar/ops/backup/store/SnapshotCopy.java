package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Copies ranges of a snapshot to a volume. Blocks of zeros take no space there. */
public final class SnapshotCopy {

    private static final int PIECE_BYTES = 1 << 20;
    private static final int IN_FLIGHT = 16;
    private static final long ZERO_BYTES = 1L << 30;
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
                later.unmergedChanges(
                        SnapshotMark.of(earlier.snapshot()),
                        earlier.snapshot().sizeBytes(),
                        0,
                        use);
    }

    /** Returns the allocated ranges of a snapshot below an offset. */
    public static Ranges allocated(SnapshotSource snapshot, long end) {
        return use -> snapshot.data(0, Math.min(end, snapshot.snapshot().sizeBytes()), use);
    }

    /** Returns the allocated ranges of a volume below an offset, which is at most its size. */
    public static Ranges allocated(BulkExport volume, long end) {
        return use -> SnapshotSource.data(volume, 0, end, use);
    }

    /**
     * Adds the ranges, from an offset on, that are zeros in a volume but have data in a snapshot.
     */
    public static Ranges withMissing(
            Ranges ranges, SnapshotSource snapshot, BulkExport volume, long from) {
        long end = snapshot.snapshot().sizeBytes();
        return use -> {
            try (RangeListing ofVolume = RangeListing.zeros(volume);
                    RangeListing ofSnapshot = RangeListing.data(snapshot.export())) {
                RangeCursor zeros = new RangeCursor(ofVolume::next, from, end);
                RangeCursor data = new RangeCursor(ofSnapshot::nextOrAll, from, end);
                Consumer<SnapshotSource.Changed> addData =
                        hole -> {
                            data.takeBelow(hole.offset(), _ -> {});
                            data.takeBelow(hole.end(), use);
                        };
                ranges.each(run -> {
                    zeros.takeBelow(run.offset(), addData);
                    zeros.takeBelow(run.end(), _ -> {});
                    use.accept(run);
                });
                zeros.takeBelow(end, addData);
            }
        };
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

    /**
     * Returns the same bytes as {@code ranges}, divided into those that must be read from a
     * snapshot and those that are zeros in it. A short range is read, because that costs no more
     * than a query.
     */
    public static Ranges asIn(SnapshotSource snapshot, Ranges ranges) {
        return use -> {
            try (RangeListing data = RangeListing.data(snapshot.export())) {
                ranges.each(run -> {
                    if (run.length() <= IN_FLIGHT * PIECE_BYTES) {
                        use.accept(new SnapshotSource.Changed(run.offset(), run.length(), true));
                    } else {
                        divide(run, data, use);
                    }
                });
            }
        };
    }

    private static void divide(
            SnapshotSource.Changed range, RangeListing data, Consumer<SnapshotSource.Changed> use) {
        long end = Math.min(range.end(), data.bytes());
        long reported = range.offset();
        for (long at = reported; at < end; ) {
            List<SnapshotSource.Changed> found = new ArrayList<>();
            at = data.nextOrAll(at, end, found::add);
            for (SnapshotSource.Changed run : found) {
                reportZeros(reported, run.offset(), use);
                use.accept(run);
                reported = run.end();
            }
        }
        reportZeros(reported, range.end(), use);
    }

    private static void reportZeros(long from, long end, Consumer<SnapshotSource.Changed> use) {
        if (from < end) {
            use.accept(new SnapshotSource.Changed(from, end - from, false));
        }
    }

    /**
     * Zeros a volume below an offset, from where the target resumes. It skips long holes, and
     * covers neighbouring ranges with one request.
     */
    public static void zeroAllocated(BulkExport volume, long end, Target target) {
        try (RangeListing allocated = RangeListing.allocated(volume)) {
            for (long at = target.resumesAt(); at < end; ) {
                List<SnapshotSource.Changed> found = new ArrayList<>();
                at = allocated.nextOrAll(at, end, found::add);
                if (!found.isEmpty()) {
                    SnapshotSource.Changed first = found.getFirst();
                    at = Math.min(end, first.offset() + Math.max(first.length(), ZERO_BYTES));
                    target.zero(first.offset(), at - first.offset());
                }
            }
        }
    }

    /**
     * Zeros the ranges, from where the target resumes. It skips a partial block at the end of the
     * volume, because {@link #withMissing} may not see that as zeros.
     */
    public static void zero(Ranges ranges, Target target) {
        try (Ahead<Long> zeroing = new Ahead<>(IN_FLIGHT, _ -> {})) {
            ranges.each(range ->
                    new SnapshotSource.Changed(
                                    range.offset(),
                                    range.length() - range.end() % Blocks.SIZE,
                                    false)
                            .from(target.resumesAt())
                            .ifPresent(run ->
                                    zeroing.add(() -> {
                                        target.zero(run.offset(), run.length());
                                        return run.length();
                                    })));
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
                asIn(snapshot, ranges),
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
        return copy(snapshot::open, asIn(snapshot, ranges), target, _ -> {}, unreadable);
    }

    /** Reads only the ranges that have data, and zeros the others. */
    static long copy(
            Supplier<BulkClient> connect,
            Ranges ranges,
            Target target,
            LongConsumer copied,
            Unreadable unreadable) {
        long[] bytes = {0};
        try (BulkClient source = connect.get();
                Ahead<SnapshotSource.Changed> writing =
                        new Ahead<>(
                                IN_FLIGHT,
                                piece -> {
                                    bytes[0] += piece.length();
                                    copied.accept(bytes[0]);
                                    target.completeBelow(piece.end());
                                })) {
            ranges.each(run -> {
                long done = Math.clamp(target.resumesAt() - run.offset(), 0, run.length());
                bytes[0] += done;
                long step = run.data() ? PIECE_BYTES : run.length();
                for (long at = run.offset() + done; at < run.end(); at += step) {
                    var piece =
                            new SnapshotSource.Changed(
                                    at, Math.min(step, run.end() - at), run.data());
                    writing.add(() -> copyPiece(source, piece, target, unreadable));
                }
            });
            writing.finish();
        }
        target.flush();
        return bytes[0];
    }

    private static SnapshotSource.Changed copyPiece(
            BulkClient source, SnapshotSource.Changed piece, Target target, Unreadable unreadable) {
        if (piece.data()) {
            write(
                    piece.offset(),
                    read(source, piece.offset(), (int) piece.length(), unreadable),
                    target);
        } else {
            target.zero(piece.offset(), piece.length());
        }
        return piece;
    }

    private static byte[] read(BulkClient source, long at, int length, Unreadable unreadable) {
        int stored = Math.clamp(source.bytes() - at, 0, length);
        try {
            byte[] data = stored == 0 ? ZEROS : source.read(at, stored);
            return stored == length ? data : Arrays.copyOf(data, length);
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
