package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Reads a snapshot through NBD from any server. Allocated and changed ranges come from block status
 * queries; only {@link #open} reads data.
 *
 * @param volume the snapshot's volume, as the mapping tables describe it
 * @param snapshot the row of a completed snapshot
 * @param export the snapshot's NBD export
 * @param details what a backup of it records
 */
public record SnapshotSource(
        VolumeView volume, SnapshotRow snapshot, BulkExport export, BackupDetails details) {

    /**
     * A range of bytes that has changed.
     *
     * @param data false if the range now reads as zeros
     */
    public record Changed(long offset, long length, boolean data) {

        long end() {
            return offset + length;
        }

        /** Returns the part from an offset on, if there is one. */
        Optional<Changed> from(long start) {
            long first = Math.max(offset, start);
            return first < end()
                    ? Optional.of(new Changed(first, end() - first, data))
                    : Optional.empty();
        }
    }

    /** Creates a source without details. */
    public SnapshotSource(VolumeView volume, SnapshotRow snapshot, BulkExport export) {
        this(volume, snapshot, export, BackupDetails.NONE);
    }

    /** Returns a source whose backup records these details. */
    public SnapshotSource with(BackupDetails recorded) {
        return new SnapshotSource(volume, snapshot, export, recorded);
    }

    /** The snapshot's export name, {@code VOLUME@NAME}. */
    public String name() {
        return export.name();
    }

    /** Whether any block of a volume or snapshot is allocated and not known to be zeros. */
    public static boolean hasData(BulkExport export) {
        try (RangeListing listing = RangeListing.data(export)) {
            List<Changed> found = new ArrayList<>();
            listing.list(0, listing.bytes(), () -> !found.isEmpty(), found::add);
            return !found.isEmpty();
        }
    }

    /** Connects a client that reads the snapshot's data. */
    public BulkClient open() {
        return BulkClient.attach(export, List.of());
    }

    /**
     * Reports the allocated ranges in order, without merging adjacent ones. All other bytes are
     * zeros.
     */
    void data(long from, long end, Consumer<Changed> use) {
        data(export, from, end, use);
    }

    static void data(BulkExport export, long from, long end, Consumer<Changed> use) {
        try (RangeListing listing = RangeListing.data(export)) {
            listing.list(from, end, () -> false, use);
        }
    }

    /**
     * Reports, in order, the changes from a block-aligned offset on, or without a mark the
     * allocated ranges.
     *
     * @param enough ends the listing early; it is asked between two requests
     * @return the offset up to which the listing is complete
     */
    public long list(
            Optional<SnapshotMark> since,
            long from,
            BooleanSupplier enough,
            Consumer<Changed> use) {
        Joined joined = new Joined(use);
        long end = unmerged(since, from, snapshot.sizeBytes(), enough, joined::add);
        joined.end();
        return end;
    }

    private long unmerged(
            Optional<SnapshotMark> since,
            long from,
            long end,
            BooleanSupplier enough,
            Consumer<Changed> use) {
        long extentBytes = volume.volume().extentBytes();
        long at = from;
        while (at < end && (at == from || !enough.getAsBoolean())) {
            int first = (int) (at / extentBytes);
            try (RangeListing listing =
                    since.map(mark ->
                                    RangeListing.changes(
                                            export, mark.part(first, SnapshotMark.MOST_NAMED)))
                            .orElseGet(() -> RangeListing.data(export))) {
                long named =
                        since.isEmpty() ? end : (first + SnapshotMark.MOST_NAMED) * extentBytes;
                at = listing.list(at, Math.min(end, named), enough, use);
            }
        }
        return at;
    }

    /**
     * Reports, in order and from a block-aligned offset on, the ranges that have changed since an
     * earlier snapshot of size {@code earlierBytes}. All data beyond that size counts as changed,
     * regardless of when it was written. The reason is that earlier releases recorded too small a
     * size if the volume grew while the snapshot was being taken.
     */
    public void changes(SnapshotMark since, long earlierBytes, long from, Consumer<Changed> use) {
        Joined joined = new Joined(use);
        unmergedChanges(since, earlierBytes, from, joined::add);
        joined.end();
    }

    /**
     * Does not merge adjacent ranges, so that a copy can begin before a long one has been listed.
     */
    void unmergedChanges(SnapshotMark since, long earlierBytes, long from, Consumer<Changed> use) {
        // Extents that the mark does not name count as changed anyway.
        long marked = (since.first() + since.places().size()) * volume.volume().extentBytes();
        long end = Math.min(snapshot.sizeBytes(), marked);
        long start =
                earlierBytes < end
                        ? Math.max(from, earlierBytes - earlierBytes % Blocks.SIZE)
                        : end;
        try (RangeListing listing = RangeListing.data(export)) {
            RangeCursor beyond = new RangeCursor(listing::next, start, end);
            unmerged(
                    Optional.of(since),
                    from,
                    snapshot.sizeBytes(),
                    () -> false,
                    run -> {
                        beyond.takeBelow(run.offset(), use);
                        beyond.takeBelow(run.end(), _ -> {});
                        use.accept(run);
                    });
            beyond.takeBelow(end, use);
        }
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
