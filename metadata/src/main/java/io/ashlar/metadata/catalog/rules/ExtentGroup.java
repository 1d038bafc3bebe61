package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The space of those extents of a volume that have the same snapshots and the same number of
 * counted mirrors. A volume may have thousands of extents, each with thousands of spans, and each
 * of its snapshots needs several sums. So the spans are added up once, and a sum then takes one
 * step for each snapshot.
 */
final class ExtentGroup {
    /** The position of a snapshot that was taken before the extents were added. */
    private static final int EARLIER = -1;

    /**
     * What the extents of a group have in common.
     *
     * @param copies the number of an extent's mirrors that are counted
     * @param reported the snapshots in their reports
     * @param included how many of the volume's snapshots include them
     */
    private record Key(int copies, List<SnapshotId> reported, int included) {}

    /** Groups the extents of one volume. */
    static final class Builder {
        private final List<SnapshotRow> snapshots;
        private final Map<Key, ExtentGroup> groups = new HashMap<>();

        Builder(List<SnapshotRow> snapshots) {
            this.snapshots = snapshots;
        }

        void add(int index, int copies, MirrorSpace space) {
            int included = 0;
            for (SnapshotRow snapshot : snapshots) {
                included += includes(snapshot, index) ? 1 : 0;
            }
            ExtentGroup group =
                    groups.computeIfAbsent(
                            new Key(copies, space.snapshots(), included),
                            key -> new ExtentGroup(key, snapshots, index));
            group.saved += copies * space.savedBytes();
            for (MirrorSpace.Span span : space.spans()) {
                group.add(span);
            }
        }

        /** Returns the groups. Call it once. */
        List<ExtentGroup> build() {
            groups.values().forEach(ExtentGroup::accumulate);
            return List.copyOf(groups.values());
        }
    }

    private final int copies;
    private long saved;

    /** The position of the current content, which follows those of the reported snapshots. */
    private final int currentPosition;

    /**
     * The position of each of the volume's snapshots. One that is newer than the report has the
     * report's current content.
     */
    private final int[] positions;

    /**
     * The bytes of the spans, by their last and then their first position. After {@link
     * #accumulate}, each includes the spans that begin earlier.
     */
    private final long[][] bytes;

    private ExtentGroup(Key key, List<SnapshotRow> snapshots, int index) {
        copies = key.copies;
        currentPosition = key.reported.size();
        bytes = new long[currentPosition + 1][0];
        positions = new int[snapshots.size()];
        for (int i = 0; i < positions.length; i++) {
            int found = key.reported.indexOf(snapshots.get(i).id());
            positions[i] =
                    !includes(snapshots.get(i), index)
                            ? EARLIER
                            : found < 0 ? currentPosition : found;
        }
    }

    /** A snapshot lacks the extents that were added after it. */
    private static boolean includes(SnapshotRow snapshot, int index) {
        return snapshot.cuts().isEmpty() || index < snapshot.cuts().size();
    }

    private void add(MirrorSpace.Span span) {
        if (bytes[span.last()].length == 0) {
            bytes[span.last()] = new long[span.last() + 1];
        }
        bytes[span.last()][span.first()] += span.bytes();
    }

    private void accumulate() {
        for (long[] row : bytes) {
            for (int first = 1; first < row.length; first++) {
                row[first] += row[first - 1];
            }
        }
    }

    /** Returns what compression saves on all counted mirrors. */
    long saved() {
        return saved;
    }

    int copies() {
        return copies;
    }

    /**
     * Whether the reports lack the volume's snapshot with this index, although it includes the
     * extents.
     */
    boolean unreported(int snapshot) {
        return positions[snapshot] == currentPosition;
    }

    /**
     * Returns what one mirror of each extent stores for some snapshots, and for the current content
     * if {@code current}.
     *
     * @param kept the indexes of those snapshots among the volume's
     */
    long bytes(boolean current, BitSet kept) {
        boolean[] needed = new boolean[currentPosition + 1];
        needed[currentPosition] = current;
        for (int i = kept.nextSetBit(0); i >= 0; i = kept.nextSetBit(i + 1)) {
            if (positions[i] != EARLIER) {
                needed[positions[i]] = true;
            }
        }
        long sum = 0;
        int newestNeeded = -1;
        for (int last = 0; last <= currentPosition; last++) {
            newestNeeded = needed[last] ? last : newestNeeded;
            if (newestNeeded >= 0 && bytes[last].length > 0) {
                sum += bytes[last][newestNeeded];
            }
        }
        return sum;
    }
}
