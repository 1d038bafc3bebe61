package io.ashlar.common.block;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.LongBinaryOperator;
import java.util.function.ObjIntConsumer;

/**
 * A mutable, sparse set of blocks of one extent. Blocks are grouped into pages of {@link
 * Blocks#PER_PAGE}, and the set keeps a bitmap only for a page that is neither empty nor full. All
 * blocks of 16 GiB take 24 KiB, and the worst case 540 KiB. A range is added, removed or skipped 64
 * MiB at a time. Not thread-safe.
 */
public final class BlockSet {

    private static final int WORDS = PageGroup.WORDS;

    private final TreeMap<Integer, PageGroup> groups = new TreeMap<>();
    private long size;
    private int pageCount;

    /** Creates an empty set. */
    public BlockSet() {}

    /** Creates an independent copy. */
    public BlockSet(BlockSet other) {
        other.groups.forEach((number, group) -> groups.put(number, group.copy()));
        size = other.size;
        pageCount = other.pageCount;
    }

    /** Adds every block of {@code range}. */
    public void add(BlockRange range) {
        split(
                range,
                number -> putGroup(number, PageGroup.ofAllBlocks()),
                (mask, page) -> addPage(page, mask));
    }

    /** Adds the blocks of a page whose bits are set in {@code mask} (four words). */
    public void addPage(int page, long[] mask) {
        combine(page, mask, (own, given) -> own | given);
    }

    /** Adds every block of {@code other}. */
    public void addAll(BlockSet other) {
        other.groups.forEach((number, group) -> {
            if (Objects.equals(group, groups.get(number))) {
                return;
            }
            if (group.hasAllBlocks() || !groups.containsKey(number)) {
                putGroup(number, group.copy());
            } else {
                forEachPage(number, group, (mask, page) -> addPage(page, mask));
            }
        });
    }

    /** Removes every block of {@code range}. */
    public void remove(BlockRange range) {
        if (!isEmpty()) {
            split(range, this::removeGroup, (mask, page) -> removePage(page, mask));
        }
    }

    /** Removes a page's blocks whose bits are set in {@code mask}. */
    public void removePage(int page, long[] mask) {
        combine(page, mask, (own, given) -> own & ~given);
    }

    /** Removes every block that {@code other} lacks. */
    public void retainAll(BlockSet other) {
        for (int number : List.copyOf(groups.keySet())) {
            PageGroup group = Objects.requireNonNull(groups.get(number));
            if (!Objects.equals(group, other.groups.get(number))) {
                forEachPage(
                        number,
                        group,
                        (_, page) -> combine(page, other.mask(page), (own, given) -> own & given));
            }
        }
    }

    /** Removes every block. */
    public void clear() {
        groups.clear();
        size = 0;
        pageCount = 0;
    }

    /** Applies an operation that either only adds blocks to a page or only removes them. */
    private void combine(int page, long[] mask, LongBinaryOperator operation) {
        long[] words = mask(page);
        int before = 0;
        int after = 0;
        for (int i = 0; i < WORDS; i++) {
            before += Long.bitCount(words[i]);
            words[i] = operation.applyAsLong(words[i], mask[i]);
            after += Long.bitCount(words[i]);
        }
        if (before == after) {
            return;
        }
        PageGroup group = groups.computeIfAbsent(groupOf(page), _ -> new PageGroup());
        group.put(indexOf(page), words, after);
        if (group.present() == 0) {
            groups.remove(groupOf(page));
        }
        size += after - before;
        pageCount += Integer.signum(after) - Integer.signum(before);
    }

    private void putGroup(int number, PageGroup group) {
        removeGroup(number);
        groups.put(number, group);
        size += group.blocks();
        pageCount += Long.bitCount(group.present());
    }

    private void removeGroup(int number) {
        PageGroup group = groups.remove(number);
        if (group != null) {
            size -= group.blocks();
            pageCount -= Long.bitCount(group.present());
        }
    }

    private boolean startsFullGroup(long block) {
        PageGroup group =
                block % PageGroup.BLOCKS == 0 ? groups.get((int) (block / PageGroup.BLOCKS)) : null;
        return group != null && group.hasAllBlocks();
    }

    private static int groupOf(int page) {
        return Math.floorDiv(page, PageGroup.PAGES);
    }

    private static int indexOf(int page) {
        return Math.floorMod(page, PageGroup.PAGES);
    }

    /** Whether {@code block} is in the set. */
    public boolean contains(long block) {
        return (wordOf(block) & (1L << (block % Long.SIZE))) != 0;
    }

    private long wordOf(long block) {
        int page = (int) (block / Blocks.PER_PAGE);
        PageGroup group = groups.get(groupOf(page));
        return group == null
                ? 0
                : group.word(indexOf(page), (int) (block % Blocks.PER_PAGE) / Long.SIZE);
    }

    /** Whether any block of {@code range} is in the set. */
    public boolean intersects(BlockRange range) {
        return contains(range.first()) || runEnd(range.first(), range.end()) < range.end();
    }

    /**
     * Returns the end of the run that starts at {@code block}, in which either all blocks or no
     * blocks are in the set. The result is exclusive, and at most {@code end}.
     */
    public long runEnd(long block, long end) {
        boolean in = contains(block);
        long at = block;
        while (at < end) {
            long word = wordOf(at);
            long other = (in ? ~word : word) >>> (at % Long.SIZE);
            if (other != 0) {
                return Math.min(end, at + Long.numberOfTrailingZeros(other));
            }
            at = startsFullGroup(at) ? at + PageGroup.BLOCKS : (at | (Long.SIZE - 1)) + 1;
            if (!in && at % Blocks.PER_PAGE == 0) {
                int next = nextPage((int) (at / Blocks.PER_PAGE));
                at = next < 0 ? end : (long) next * Blocks.PER_PAGE;
            }
        }
        return end;
    }

    /** Whether the set is empty. */
    public boolean isEmpty() {
        return size == 0;
    }

    /** Returns the number of blocks. */
    public long size() {
        return size;
    }

    /** Returns the number of non-empty pages. */
    public int pageCount() {
        return pageCount;
    }

    /** Returns the first non-empty page at or after {@code from}, or -1 if there is none. */
    public int nextPage(int from) {
        PageGroup group = groups.get(groupOf(from));
        long later = group == null ? 0 : group.present() >>> indexOf(from);
        if (later != 0) {
            return from + Long.numberOfTrailingZeros(later);
        }
        Map.Entry<Integer, PageGroup> next = groups.higherEntry(groupOf(from));
        return next == null
                ? -1
                : next.getKey() * PageGroup.PAGES
                        + Long.numberOfTrailingZeros(next.getValue().present());
    }

    /** Returns the indexes of the non-empty pages, in order. */
    public List<Integer> pages() {
        List<Integer> pages = new ArrayList<>(pageCount);
        forEachPage((_, page) -> pages.add(page));
        return pages;
    }

    /** Returns a copy of a page's bitmap as four words, which are zero for an empty page. */
    public long[] mask(int page) {
        PageGroup group = groups.get(groupOf(page));
        return group == null ? new long[WORDS] : group.mask(indexOf(page));
    }

    /**
     * Calls {@code consumer} with a copy of the bitmap and the index of each non-empty page, in
     * order.
     */
    public void forEachPage(ObjIntConsumer<long[]> consumer) {
        groups.forEach((number, group) -> forEachPage(number, group, consumer));
    }

    private static void forEachPage(int number, PageGroup group, ObjIntConsumer<long[]> consumer) {
        for (long left = group.present(); left != 0; left &= left - 1) {
            int index = Long.numberOfTrailingZeros(left);
            consumer.accept(group.mask(index), number * PageGroup.PAGES + index);
        }
    }

    /**
     * Returns a copy of a page's bitmap in which only the first {@code bits} of its set bits remain
     * set.
     */
    public static long[] firstOf(long[] mask, int bits) {
        long[] first = mask.clone();
        int left = bits;
        for (int i = 0; i < WORDS; i++) {
            while (Long.bitCount(first[i]) > left) {
                first[i] &= ~Long.highestOneBit(first[i]);
            }
            left -= Long.bitCount(first[i]);
        }
        return first;
    }

    /** The indexes (0 to 255) of the bits that are set in a page's mask. */
    public static int[] indexes(long[] mask) {
        int[] indexes = new int[Blocks.PER_PAGE];
        int n = 0;
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            if ((mask[i >>> 6] & (1L << i)) != 0) {
                indexes[n++] = i;
            }
        }
        return Arrays.copyOf(indexes, n);
    }

    /** Divides a range into the groups that it covers, and the pages before and after those. */
    private static void split(
            BlockRange range, IntConsumer eachGroup, ObjIntConsumer<long[]> eachPage) {
        long[] mask = new long[WORDS];
        long block = range.first();
        while (block < range.end()) {
            if (block % PageGroup.BLOCKS == 0 && range.end() - block >= PageGroup.BLOCKS) {
                eachGroup.accept((int) (block / PageGroup.BLOCKS));
                block += PageGroup.BLOCKS;
                continue;
            }
            int bit = (int) (block % Long.SIZE);
            int n = (int) Math.min(Long.SIZE - bit, range.end() - block);
            long bits = (n == Long.SIZE ? -1L : (1L << n) - 1) << bit;
            int page = (int) (block / Blocks.PER_PAGE);
            mask[(int) (block % Blocks.PER_PAGE) / Long.SIZE] = bits;
            block += n;
            if (block % Blocks.PER_PAGE == 0 || block == range.end()) {
                eachPage.accept(mask, page);
                Arrays.fill(mask, 0);
            }
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BlockSet that && groups.equals(that.groups);
    }

    @Override
    public int hashCode() {
        return groups.hashCode();
    }

    @Override
    public String toString() {
        return "BlockSet[" + size() + " blocks in " + pageCount + " pages]";
    }
}
