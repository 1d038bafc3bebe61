package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Relates the reported data of one volume's extents to its snapshots in the tables. The sums omit
 * the extents whose space is not known. They follow a deletion at once, before the devices reclaim
 * the space.
 */
public final class VolumeSpace {

    /**
     * One extent.
     *
     * @param copies the number of its mirrors that are counted
     */
    record Part(int index, int copies, MirrorSpace space) {}

    private final VolumeRow row;
    private final List<SnapshotRow> snapshots;
    private final List<Part> parts;
    private final boolean known;
    private final long used;

    VolumeSpace(VolumeRow row, List<SnapshotRow> snapshots, List<Part> parts, boolean known) {
        this.row = row;
        this.snapshots = snapshots;
        this.parts = parts;
        this.known = known;
        this.used = used(!row.deleted(), _ -> true);
    }

    public VolumeRow row() {
        return row;
    }

    /** Returns all snapshots, including deleted ones that clones keep. */
    public List<SnapshotRow> snapshots() {
        return snapshots;
    }

    /**
     * Returns the parent snapshot. A clone that was flattened or deleted still has it through its
     * older snapshots.
     */
    public Optional<Origin> parent() {
        return row.origin()
                .or(() -> snapshots.stream().flatMap(each -> each.origin().stream()).findFirst());
    }

    /** Whether the space of every extent is known. */
    public boolean known() {
        return known;
    }

    /** Returns the size of all mirrors; 0 for a deleted volume. */
    public long provisioned() {
        return row.deleted() ? 0 : row.sizeBytes() * row.policy().mirrors();
    }

    /** Returns what the mirrors store. */
    public long used() {
        return used;
    }

    /**
     * Returns what the mirrors would store for only these snapshots, and the current content if
     * {@code current}.
     */
    public long used(boolean current, Predicate<SnapshotRow> kept) {
        long bytes = 0;
        for (Part part : parts) {
            bytes += part.copies * bytes(part, current, kept);
        }
        return bytes;
    }

    /** Like {@link #used(boolean, Predicate)}, for one mirror. */
    public long data(boolean current, Predicate<SnapshotRow> kept) {
        long bytes = 0;
        for (Part part : parts) {
            bytes += bytes(part, current, kept);
        }
        return bytes;
    }

    /**
     * Returns the most data that one mirror may hold for snapshots which the reports do not show
     * yet.
     */
    long unreportedData() {
        long bytes = 0;
        for (SnapshotRow snapshot : snapshots) {
            if (!known
                    || parts.stream()
                            .anyMatch(part ->
                                    includes(snapshot, part)
                                            && !part.space.snapshots().contains(snapshot.id()))) {
                bytes += snapshot.sizeBytes();
            }
        }
        return bytes;
    }

    /** A snapshot lacks the extents that were added after it. */
    private static boolean includes(SnapshotRow snapshot, Part part) {
        return snapshot.cuts().isEmpty() || part.index < snapshot.cuts().size();
    }

    private long bytes(Part part, boolean current, Predicate<SnapshotRow> kept) {
        List<SnapshotId> reported = part.space.snapshots();
        BitSet needed = new BitSet();
        needed.set(reported.size(), current);
        for (SnapshotRow snapshot : snapshots) {
            if (kept.test(snapshot) && includes(snapshot, part)) {
                int position = reported.indexOf(snapshot.id());
                // A snapshot that is newer than the report has the report's current content.
                needed.set(position < 0 ? reported.size() : position);
            }
        }
        long bytes = 0;
        for (MirrorSpace.Span span : part.space.spans()) {
            int next = needed.nextSetBit(span.first());
            bytes += next >= 0 && next <= span.last() ? span.bytes() : 0;
        }
        return bytes;
    }
}
