package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.metadata.model.MirrorSpace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts a mirror's data blocks by the first and last snapshot that needs them ({@link
 * MirrorSpace}). Writes, trims and changes of the snapshots update the counts. The counts are not
 * stored, so after a restart, a resync or damage, {@link SpaceCensus} counts the map's pages again,
 * in order. Runs on the device thread.
 */
final class VersionCounts {

    private static final int ALL_PAGES = Integer.MAX_VALUE;
    private static final int[] NO_BLOCKS = {};

    private final SnapshotIntervals intervals = new SnapshotIntervals();
    private List<SnapshotId> snapshots = List.of();

    /** The seqs of the snapshots, sorted. */
    private long[] seqs = {};

    /**
     * The current versions, by the first snapshot that needs them. The last element counts those
     * that none needs.
     */
    private int[] current = new int[1];

    /**
     * The old versions, by the last snapshot that needs them, and then by the number of earlier
     * ones that do. A row grows as needed, because full rows take 130 KiB for 250 snapshots.
     */
    private int[][] old = {};

    /** The pages below this one are counted. */
    private int nextPage = ALL_PAGES;

    /** The highest seq in the counted pages. */
    private long highestSeq;

    private @Nullable MirrorSpace cached;

    /** The spans that end before the newest snapshot. Writes do not change them. */
    private @Nullable List<MirrorSpace.Span> summary;

    SnapshotIntervals intervals() {
        return intervals;
    }

    boolean hasSnapshots() {
        return seqs.length > 0;
    }

    boolean complete() {
        return nextPage == ALL_PAGES;
    }

    int nextPage() {
        return nextPage;
    }

    /** Skips pages without data. */
    void skipTo(int page) {
        nextPage = page;
    }

    /** Discards the counts. */
    void reset() {
        if (nextPage != 0) {
            nextPage = 0;
            highestSeq = 0;
            allocate();
        }
    }

    private void allocate() {
        current = new int[seqs.length + 1];
        old = new int[seqs.length][];
        Arrays.fill(old, NO_BLOCKS);
        summary = null;
        cached = null;
    }

    /** Returns the position of the first snapshot at or after a seq. */
    private int firstFrom(long seq) {
        if (seqs.length == 0 || seq > seqs[seqs.length - 1]) {
            return seqs.length;
        }
        int found = Arrays.binarySearch(seqs, seq);
        return found < 0 ? ~found : found;
    }

    /**
     * Called before an entry of the current map is replaced. {@code at} is 0 if the new one has no
     * data.
     */
    void replacing(EntryPage page, int index, long seq, long at) {
        if (page.number() >= nextPage) {
            return;
        }
        int before = firstFrom(page.seqBound(index));
        int first = firstFrom(seq);
        if (first != before && first < seqs.length) {
            reset(); // a copied or repaired version also changes which snapshots need the old ones
            return;
        }
        current[before] -= Long.signum(page.at(index));
        current[first] += Long.signum(at);
        highestSeq = Math.max(highestSeq, seq);
        cached = null;
    }

    /**
     * Called when a current version becomes an old one, because a change after the newest snapshot
     * replaces it.
     */
    void kept(EntryPage page, int index) {
        if (page.number() < nextPage && page.at(index) != 0) {
            countOld(page.seqBound(index), Long.MAX_VALUE, 1);
        }
    }

    /**
     * Counts versions that were current from one seq until before another, if a snapshot needs
     * them.
     */
    private void countOld(long from, long until, int blocks) {
        int first = firstFrom(from);
        int last = firstFrom(until) - 1;
        if (first > last || blocks == 0) {
            return;
        }
        int earlier = last - first;
        if (earlier >= old[last].length) {
            old[last] = Arrays.copyOf(old[last], Math.min(last, 2 * earlier) + 1);
        }
        old[last][earlier] += blocks;
    }

    /** Follows a change of the snapshots. */
    void snapshots(List<Cut> cuts) {
        List<Cut> sorted =
                cuts.stream().sorted(Comparator.comparingLong(cut -> cut.at().seq())).toList();
        long[] before = seqs;
        int[] currentBefore = current;
        int[][] oldBefore = old;
        snapshots = sorted.stream().map(Cut::snapshot).toList();
        seqs = sorted.stream().mapToLong(cut -> cut.at().seq()).toArray();
        intervals.snapshots(seqs);
        allocate();
        long newest = before.length == 0 ? 0 : before[before.length - 1];
        long latest = Math.max(highestSeq, newest);
        if (Arrays.stream(seqs)
                .anyMatch(seq -> seq < latest && Arrays.binarySearch(before, seq) < 0)) {
            reset(); // the counts do not show which versions a snapshot of the past needs
            return;
        }
        current[firstFrom(newest + 1)] += currentBefore[before.length];
        for (int last = 0; last < before.length; last++) {
            current[firstFrom(before[last])] += currentBefore[last];
            // The longest span comes first, so that a row grows only once.
            for (int earlier = oldBefore[last].length - 1; earlier >= 0; earlier--) {
                if (oldBefore[last][earlier] != 0) {
                    countOld(before[last - earlier], before[last] + 1, oldBefore[last][earlier]);
                }
            }
        }
    }

    /**
     * Counts the next page.
     *
     * @param pages that page of the current map, unless it has no entries, and of each layer that
     *     has it
     */
    void count(List<MapPage> pages) {
        // Each element is a seq, followed by a bit that is set if the version has data.
        long[] versions = new long[pages.size()];
        for (int index = 0; index < Blocks.PER_PAGE && !pages.isEmpty(); index++) {
            long until = 0;
            int n = 0;
            for (MapPage page : pages) {
                if (page.map().layer() == 0) {
                    until = page.seq(index);
                    current[firstFrom(until)] += Long.signum(page.at(index));
                    highestSeq = Math.max(highestSeq, until);
                } else if (page.hasEntry(index) && !page.unsure(index)) {
                    versions[n++] = page.seq(index) << 1 | Long.signum(page.at(index));
                }
            }
            Arrays.sort(versions, 0, n);
            for (int i = n - 1; i >= 0; i--) {
                countOld(versions[i] >> 1, until, (int) (versions[i] & 1));
                until = versions[i] >> 1;
            }
        }
        nextPage++;
    }

    /** Called when all pages are counted. */
    void finish() {
        nextPage = ALL_PAGES;
        cached = null;
    }

    /** Returns the counts, as the same object while nothing changes. */
    MirrorSpace space(MirrorId mirror) {
        MirrorSpace space = cached;
        if (space == null) {
            space =
                    complete()
                            ? new MirrorSpace(mirror, true, snapshots, spans())
                            : MirrorSpace.unknown(mirror);
            cached = space;
        }
        return space;
    }

    private List<MirrorSpace.Span> spans() {
        int newest = Math.max(0, seqs.length - 1);
        if (summary == null) {
            summary = SpanSummary.of(oldSpans(0, newest), newest);
        }
        List<MirrorSpace.Span> spans = new ArrayList<>(summary);
        spans.addAll(oldSpans(newest, seqs.length));
        for (int first = 0; first <= seqs.length; first++) {
            addSpan(spans, first, seqs.length, current[first]);
        }
        return spans;
    }

    /** Returns the spans that end at a snapshot from one position until before another. */
    private List<MirrorSpace.Span> oldSpans(int from, int until) {
        List<MirrorSpace.Span> spans = new ArrayList<>();
        for (int last = from; last < until; last++) {
            for (int earlier = old[last].length - 1; earlier >= 0; earlier--) {
                addSpan(spans, last - earlier, last, old[last][earlier]);
            }
        }
        return spans;
    }

    private static void addSpan(List<MirrorSpace.Span> spans, int first, int last, int blocks) {
        if (blocks > 0) {
            spans.add(new MirrorSpace.Span(first, last, (long) blocks << Blocks.SHIFT));
        }
    }
}
