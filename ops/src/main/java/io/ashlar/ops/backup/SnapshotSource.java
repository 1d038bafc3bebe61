package io.ashlar.ops.backup;

import io.ashlar.common.api.Internal;
import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads a snapshot through NBD from any server. Allocated and changed ranges come from block status
 * queries; only {@link #open} reads data.
 */
public final class SnapshotSource {

    /**
     * A range of bytes that has changed.
     *
     * @param data false if the range now reads as zeros
     */
    public record Changed(long offset, long length, boolean data) {

        long end() {
            return offset + length;
        }
    }

    /** The number of bytes that one block status query covers. */
    private static final int WINDOW_BYTES = 1 << 30;

    private static final int WINDOWS = 8;

    private static final String ALLOCATION = "base:allocation";
    private static final String SINCE = "x-ashlar:since:";

    /** The block status flag for a range that reads as zeros, in both metadata contexts. */
    private static final int ZERO = 2;

    /** The block status flag for a changed range, in the context {@code x-ashlar:since:}. */
    private static final int CHANGED = 1;

    private final VolumeView view;
    private final SnapshotRow snapshot;
    private final BulkExport export;
    private final BackupDetails details;

    /**
     * Creates a source for a completed snapshot.
     *
     * @param export the snapshot's NBD export
     */
    public SnapshotSource(VolumeView view, SnapshotRow snapshot, BulkExport export) {
        this(view, snapshot, export, BackupDetails.NONE);
    }

    private SnapshotSource(
            VolumeView view, SnapshotRow snapshot, BulkExport export, BackupDetails details) {
        this.view = view;
        this.snapshot = snapshot;
        this.export = export;
        this.details = details;
    }

    /** Returns a source whose backup records these details. */
    @Internal
    public SnapshotSource with(BackupDetails recorded) {
        return new SnapshotSource(view, snapshot, export, recorded);
    }

    BackupDetails details() {
        return details;
    }

    /** The snapshot's volume, as the mapping tables describe it. */
    public VolumeView volume() {
        return view;
    }

    /** The snapshot's row in the mapping tables. */
    public SnapshotRow snapshot() {
        return snapshot;
    }

    /** The snapshot's export name, {@code VOLUME@NAME}. */
    public String name() {
        return export.name();
    }

    /** Whether any block of a volume or snapshot is allocated and not known to be zeros. */
    public static boolean hasData(BulkExport export) {
        try (BulkClient client = BulkClient.attach(export, List.of(ALLOCATION))) {
            long at = 0;
            while (at < client.bytes()) {
                for (BulkClient.Run run :
                        client.status(at, (int) Math.min(WINDOW_BYTES, client.bytes() - at))
                                .getFirst()) {
                    if ((run.flags() & ZERO) == 0) {
                        return true;
                    }
                    at += run.length();
                }
            }
            return false;
        }
    }

    /** Connects a client that reads the snapshot's data. */
    @Internal
    public BulkClient open() {
        return BulkClient.attach(export, List.of());
    }

    /** Reports the allocated ranges in order. All other bytes are zeros. */
    void data(long from, long end, Consumer<Changed> use) {
        data(export, from, end, use);
    }

    static void data(BulkExport export, long from, long end, Consumer<Changed> use) {
        Joined joined = new Joined(use);
        survey(
                export,
                from,
                end,
                ALLOCATION,
                (at, run) -> {
                    if ((run.flags() & ZERO) == 0) {
                        joined.add(new Changed(at, run.length(), true));
                    }
                });
        joined.end();
    }

    /** Reports, in order, the allocated ranges from a block-aligned offset on. */
    public void allocated(long from, Consumer<Changed> use) {
        data(from, snapshot.sizeBytes(), use);
    }

    /** Reports, in order, the ranges that have changed since an earlier snapshot. */
    public void changes(SnapshotMark since, Consumer<Changed> use) {
        changesFrom(0, snapshot.sizeBytes(), since, use);
    }

    /**
     * Reports, in order, the changes in a block-aligned part of the snapshot, or without a mark its
     * allocated ranges.
     */
    @Internal
    public void list(Optional<SnapshotMark> since, long from, long end, Consumer<Changed> use) {
        since.ifPresentOrElse(
                mark -> changesFrom(from, end, mark, use), () -> data(from, end, use));
    }

    private void changesFrom(long from, long end, SnapshotMark since, Consumer<Changed> use) {
        Joined joined = new Joined(use);
        long extentBytes = view.volume().extentBytes();
        int extents = snapshot.cuts().size();
        for (int first = (int) (from / extentBytes);
                first < extents && first * extentBytes < end;
                first += SnapshotMark.MOST_NAMED) {
            SnapshotMark part = since.part(first, SnapshotMark.MOST_NAMED);
            survey(
                    export,
                    Math.max(from, first * extentBytes),
                    Math.min(end, (first + SnapshotMark.MOST_NAMED) * extentBytes),
                    SINCE + part,
                    (at, run) -> {
                        if ((run.flags() & CHANGED) != 0) {
                            joined.add(new Changed(at, run.length(), (run.flags() & ZERO) == 0));
                        }
                    });
        }
        joined.end();
    }

    /**
     * Reports, in order, the ranges that have changed since an earlier snapshot of size {@code
     * earlierBytes}. All data beyond that size counts as changed, regardless of when it was
     * written. The reason is that earlier releases recorded too small a size if the volume grew
     * while the snapshot was being taken.
     */
    public void changes(SnapshotMark since, long earlierBytes, Consumer<Changed> use) {
        changes(since, earlierBytes, 0, use);
    }

    /** Like {@link #changes(SnapshotMark, long, Consumer)}, from a block-aligned offset on. */
    public void changes(SnapshotMark since, long earlierBytes, long from, Consumer<Changed> use) {
        Deque<Changed> beyond = new ArrayDeque<>();
        // Extents that the mark does not name count as changed anyway.
        long marked = (since.first() + since.places().size()) * view.volume().extentBytes();
        long end = Math.min(snapshot.sizeBytes(), marked);
        if (earlierBytes < end) {
            data(Math.max(from, earlierBytes - earlierBytes % Blocks.SIZE), end, beyond::add);
        }
        Joined joined = new Joined(use);
        changesFrom(
                from,
                snapshot.sizeBytes(),
                since,
                run -> {
                    takeBelow(run.offset(), beyond, joined::add);
                    takeBelow(run.end(), beyond, _ -> {});
                    joined.add(run);
                });
        beyond.forEach(joined::add);
        joined.end();
    }

    /** Removes all bytes below {@code end} from ordered runs, and passes them to {@code use}. */
    private static void takeBelow(long end, Deque<Changed> runs, Consumer<Changed> use) {
        while (!runs.isEmpty() && runs.getFirst().offset() < end) {
            Changed run = runs.removeFirst();
            if (run.end() > end) {
                runs.addFirst(new Changed(end, run.end() - end, run.data()));
            }
            use.accept(
                    new Changed(run.offset(), Math.min(run.end(), end) - run.offset(), run.data()));
        }
    }

    private interface Visitor {
        void run(long at, BulkClient.Run run);
    }

    private static void survey(
            BulkExport export, long from, long end, String context, Visitor visitor) {
        try (BulkClient client = BulkClient.attach(export, List.of(context));
                Ahead<Runnable> windows = new Ahead<>(WINDOWS, Runnable::run)) {
            for (long at = from; at < end; at += WINDOW_BYTES) {
                long start = at;
                long stop = Math.min(end, at + WINDOW_BYTES);
                windows.add(() -> window(client, start, stop, visitor));
            }
            windows.finish();
        }
    }

    /**
     * Queries the block status of a window, and returns an action that passes it to the visitor.
     */
    private static Runnable window(BulkClient client, long from, long end, Visitor visitor) {
        List<BulkClient.Run> runs = new ArrayList<>();
        long asked = from;
        while (asked < end) {
            for (BulkClient.Run run : client.status(asked, (int) (end - asked)).getFirst()) {
                runs.add(run);
                asked += run.length();
            }
        }
        return () -> {
            long at = from;
            for (BulkClient.Run run : runs) {
                visitor.run(at, run);
                at += run.length();
            }
        };
    }

    /** Merges adjacent ranges of the same kind. */
    private static final class Joined {

        private final Consumer<Changed> use;
        private Optional<Changed> last = Optional.empty();

        Joined(Consumer<Changed> use) {
            this.use = use;
        }

        void add(Changed run) {
            if (last.isPresent() && last.get().end() == run.offset && last.get().data == run.data) {
                last =
                        Optional.of(
                                new Changed(
                                        last.get().offset,
                                        last.get().length + run.length,
                                        run.data));
            } else {
                end();
                last = Optional.of(run);
            }
        }

        void end() {
            last.ifPresent(use);
            last = Optional.empty();
        }
    }
}
