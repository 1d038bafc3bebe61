package io.ashlar.dataplane.journal;

import io.ashlar.common.block.Blocks;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Estimates the space of blocks after compression, from an evenly spread sample of them. It serves
 * copies that erase nothing, and for which reading all data twice costs too much. With a full
 * sample, the standard error is below 1.5 % of the plain size. Not thread-safe.
 */
public final class CompressionSample {

    /**
     * A page with fewer plain blocks waits for more before it is compressed. Short records would
     * cost the cleaner more map updates than they save space.
     */
    public static final int MIN_PAGE_BLOCKS = 16;

    private static final int MAX_SAMPLES = 2048;

    /** A range with fewer samples is estimated together with those around it. */
    private static final int MIN_SAMPLES = 16;

    private static final int FIRST_STRIDE = 32;

    /** The space of each sampled block, which is its plain size until it is measured. */
    private final TreeMap<Long, Integer> sizes = new TreeMap<>();

    private final TreeSet<Long> unmeasured = new TreeSet<>();
    private long stride = FIRST_STRIDE;
    private long untilSample;
    private long page = -1;
    private long pageBlocks;

    /** Adds blocks, which must follow all earlier ones. */
    public void add(long first, long count) {
        long at = first;
        while (at < first + count) {
            long end = Math.min(first + count, (at / Blocks.PER_PAGE + 1) * Blocks.PER_PAGE);
            addInPage(at, end - at);
            at = end;
        }
    }

    private void addInPage(long first, long count) {
        if (first / Blocks.PER_PAGE != page) {
            page = first / Blocks.PER_PAGE;
            pageBlocks = 0;
        }
        boolean completes = pageBlocks < MIN_PAGE_BLOCKS;
        pageBlocks += count;
        boolean sampled = untilSample < count;
        while (untilSample < count) {
            long block = first + untilSample;
            sizes.put(block, Blocks.SIZE);
            untilSample += gapAfter(block);
        }
        untilSample -= count;
        if (pageBlocks >= MIN_PAGE_BLOCKS && (sampled || completes)) {
            unmeasured.addAll(sizes.tailMap(page * Blocks.PER_PAGE).keySet());
        }
        if (sizes.size() > MAX_SAMPLES) {
            halve();
        }
    }

    /** The gaps vary, so that the sample does not follow a period in the data. */
    private long gapAfter(long block) {
        long hash = (block + 1) * 0x9E3779B97F4A7C15L;
        hash = (hash ^ (hash >>> 32)) * 0xBF58476D1CE4E5B9L;
        return stride / 2 + (hash >>> 32) % (stride + 1);
    }

    private void halve() {
        List<Long> blocks = List.copyOf(sizes.keySet());
        for (int i = 1; i < blocks.size(); i += 2) {
            sizes.remove(blocks.get(i));
            unmeasured.remove(blocks.get(i));
        }
        stride *= 2;
    }

    /** Returns, in order, up to this many blocks that are still to be measured. */
    public List<Long> unmeasured(int limit) {
        return unmeasured.stream().limit(limit).toList();
    }

    /** Records the space of a sampled block. */
    public void measured(long block, int storedBytes) {
        if (unmeasured.remove(block)) {
            sizes.put(block, storedBytes);
        }
    }

    /**
     * Estimates the space of plain data that lies from block {@code first} to before {@code end}.
     */
    public long storedBytes(long plainBytes, long first, long end) {
        if (plainBytes == 0) {
            return 0;
        }
        List<Integer> near = new ArrayList<>(sizes.subMap(Math.min(first, end), end).values());
        int more = Math.max(0, MIN_SAMPLES - near.size()) / 2;
        addFirst(more, sizes.headMap(first, false).descendingMap().values().iterator(), near);
        addFirst(more, sizes.tailMap(end).values().iterator(), near);
        double mean = near.stream().mapToInt(Integer::intValue).average().orElse(Blocks.SIZE);
        return (long) Math.ceil(plainBytes * (mean / Blocks.SIZE));
    }

    private static void addFirst(int count, Iterator<Integer> from, List<Integer> to) {
        for (int i = 0; i < count && from.hasNext(); i++) {
            to.add(from.next());
        }
    }
}
