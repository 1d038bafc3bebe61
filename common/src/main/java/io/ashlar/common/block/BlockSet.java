package io.ashlar.common.block;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;

/**
 * A mutable, sparse set of blocks of one extent. Blocks are grouped into pages of {@link
 * Blocks#PER_PAGE}, and the set keeps a bitmap for each page that is not empty. Not thread-safe.
 */
public final class BlockSet {

    private static final int WORDS = Blocks.PER_PAGE / Long.SIZE;

    private final TreeMap<Integer, long[]> pages = new TreeMap<>();

    /** Creates an empty set. */
    public BlockSet() {}

    /** Creates an independent copy. */
    public BlockSet(BlockSet other) {
        addAll(other);
    }

    /** Adds every block of {@code range}. */
    public void add(BlockRange range) {
        eachWord(
                range,
                (page, word, bits) ->
                        pages.computeIfAbsent(page, p -> new long[WORDS])[word] |= bits);
    }

    /** Adds the blocks of a page whose bits are set in {@code mask} (four words). */
    public void addPage(int page, long[] mask) {
        long[] words = pages.computeIfAbsent(page, p -> new long[WORDS]);
        for (int i = 0; i < WORDS; i++) {
            words[i] |= mask[i];
        }
        dropIfEmpty(page, words);
    }

    /** Adds every block of {@code other}. */
    public void addAll(BlockSet other) {
        other.pages.forEach(this::addPage);
    }

    /** Removes every block of {@code range}. */
    public void remove(BlockRange range) {
        if (pages.isEmpty()) {
            return;
        }
        eachWord(
                range,
                (page, word, bits) -> {
                    long[] words = pages.get(page);
                    if (words != null) {
                        words[word] &= ~bits;
                        dropIfEmpty(page, words);
                    }
                });
    }

    /** Removes a page's blocks whose bits are set in {@code mask}. */
    public void removePage(int page, long[] mask) {
        long[] words = pages.get(page);
        if (words != null) {
            for (int i = 0; i < WORDS; i++) {
                words[i] &= ~mask[i];
            }
            dropIfEmpty(page, words);
        }
    }

    /** Removes every block that {@code other} lacks. */
    public void retainAll(BlockSet other) {
        pages.keySet().retainAll(other.pages.keySet());
        for (int page : pages()) {
            long[] words = Objects.requireNonNull(pages.get(page));
            long[] kept = Objects.requireNonNull(other.pages.get(page));
            for (int i = 0; i < WORDS; i++) {
                words[i] &= kept[i];
            }
            dropIfEmpty(page, words);
        }
    }

    /** Removes every block. */
    public void clear() {
        pages.clear();
    }

    private void dropIfEmpty(int page, long[] words) {
        if ((words[0] | words[1] | words[2] | words[3]) == 0) {
            pages.remove(page);
        }
    }

    /** Whether {@code block} is in the set. */
    public boolean contains(long block) {
        long[] words = pages.get((int) (block / Blocks.PER_PAGE));
        int bit = (int) (block % Blocks.PER_PAGE);
        return words != null && (words[bit >>> 6] & (1L << bit)) != 0;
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
            int page = (int) (at / Blocks.PER_PAGE);
            long[] words = pages.get(page);
            if (words != null) {
                long word = words[(int) (at % Blocks.PER_PAGE) >>> 6];
                long other = (in ? ~word : word) >>> (at % Long.SIZE);
                if (other != 0) {
                    return Math.min(end, at + Long.numberOfTrailingZeros(other));
                }
                at = (at | (Long.SIZE - 1)) + 1;
            } else if (in) {
                return at;
            } else {
                Integer next = pages.higherKey(page);
                at = next == null ? end : (long) next * Blocks.PER_PAGE;
            }
        }
        return end;
    }

    /** Whether the set is empty. */
    public boolean isEmpty() {
        return pages.isEmpty();
    }

    /** Returns the number of blocks. */
    public long size() {
        long size = 0;
        for (long[] words : pages.values()) {
            for (long word : words) {
                size += Long.bitCount(word);
            }
        }
        return size;
    }

    /** Returns the indexes of the non-empty pages, in order. */
    public List<Integer> pages() {
        return new ArrayList<>(pages.keySet());
    }

    /** Returns a copy of a page's bitmap as four words, which are zero for an empty page. */
    public long[] mask(int page) {
        long[] words = pages.get(page);
        return words == null ? new long[WORDS] : words.clone();
    }

    /**
     * Calls {@code consumer} with a copy of the bitmap and the index of each non-empty page, in
     * order.
     */
    public void forEachPage(ObjIntConsumer<long[]> consumer) {
        pages.forEach((page, words) -> consumer.accept(words.clone(), page));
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

    private interface WordVisitor {
        void visit(int page, int word, long bits);
    }

    private static void eachWord(BlockRange range, WordVisitor visitor) {
        long block = range.first();
        while (block < range.end()) {
            int bit = (int) (block % Long.SIZE);
            int n = (int) Math.min(Long.SIZE - bit, range.end() - block);
            long bits = (n == Long.SIZE ? -1L : (1L << n) - 1) << bit;
            int page = (int) (block / Blocks.PER_PAGE);
            visitor.visit(page, (int) (block % Blocks.PER_PAGE) >>> 6, bits);
            block += n;
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BlockSet that
                && pages.keySet().equals(that.pages.keySet())
                && pages.entrySet().stream()
                        .allMatch(e -> Arrays.equals(e.getValue(), that.pages.get(e.getKey())));
    }

    @Override
    public int hashCode() {
        return pages.keySet().hashCode();
    }

    @Override
    public String toString() {
        return "BlockSet[" + size() + " blocks in " + pages.size() + " pages]";
    }
}
