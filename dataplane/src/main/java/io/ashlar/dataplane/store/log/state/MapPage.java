package io.ashlar.dataplane.store.log.state;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.log.format.BlockCodec;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.MapRuns;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;

/**
 * One page of a block map. It describes 256 blocks with 16 bytes each, in the same layout in memory
 * and on disk.
 *
 * <p>A block's entry consists of two 64-bit words:
 *
 * <ul>
 *   <li>The first holds the block's kind (2 bits), the high 18 bits of its sequence number (seq),
 *       and its log offset in units of 8 bytes (44 bits).
 *   <li>The second holds the low 32 bits of the seq, and the block's CRC32C.
 * </ul>
 *
 * <p>The top bit of the seq marks an encoded block ({@link BlockCodec}). The next 5 bits then hold
 * its length, which leaves 44 for the seq. These field widths limit a device to 128 TiB, and an
 * extent to 2^49 changes.
 *
 * <p>In memory, the entries are followed by a bitmap of the blocks that changed since the page was
 * last stored in full. If few blocks have changed, a checkpoint stores only their entries, as a
 * delta ({@link #changes}).
 */
public final class MapPage extends EntryPage {

    /**
     * The value in the checksum field that marks a block as lost because its map page was damaged.
     * The seq of such a block is only an upper bound.
     */
    public static final int UNSURE = 1;

    /** The size of a page in memory, in bytes. */
    static final int MEMORY = Blocks.SIZE + Blocks.PER_PAGE / Byte.SIZE;

    public static final long MAX_SEQ = (1L << 49) - 1;

    /** A block with a higher seq is never encoded. */
    static final long MAX_ENCODED_SEQ = (1L << 44) - 1;

    public static final long MAX_BYTES = 1L << 47;

    private static final ValueLayout.OfLong WORD = JAVA_LONG.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final int AT_BITS = 44;
    private static final long AT_MASK = (1L << AT_BITS) - 1;
    private static final long ENCODED = 1L << 61;
    private static final int LENGTH_SHIFT = 56;
    private static final int LENGTH_MASK = 31;
    private static final int BLOCK_BYTES = 16;
    static final int MASK_BYTES = MEMORY - Blocks.SIZE;

    private final MemorySegment words;

    // The entry of every block, if this page stands for a part of a zero run. Otherwise 0.
    private final long runFirst;
    private final long runSecond;

    private boolean whole;
    private int layer;

    /**
     * Wraps the memory of page {@code number} of {@code map}. All zeros means that all blocks are
     * holes.
     */
    MapPage(BlockMap map, int number, MemorySegment words) {
        this(map, number, words, BlockEntry.HOLE, 0);
    }

    /** Creates a read-only page of a zero run, over shared memory that is all zeros. */
    MapPage(BlockMap map, int number, MemorySegment words, byte kind, long seq) {
        super(map, number);
        this.runFirst = firstWord(kind, seq, 0, 0);
        this.runSecond = secondWord(seq, 0);
        this.words = words;
    }

    MemorySegment words() {
        return words;
    }

    private long first(int index) {
        return words.get(WORD, (long) index << 4) | runFirst;
    }

    private long second(int index) {
        return words.get(WORD, ((long) index << 4) + Long.BYTES) | runSecond;
    }

    /** Returns whether this page only stands for a part of a zero run. */
    boolean isOfRun() {
        return (runFirst | runSecond) != 0;
    }

    /** Returns the zero run with the same entries as this page, if there is one. */
    Optional<MapRuns.Run> asRun() {
        boolean uniform = seq(0) > 0 && (kind(0) == BlockEntry.HOLE || kind(0) == BlockEntry.ZERO);
        for (int i = 1; uniform && i < Blocks.PER_PAGE; i++) {
            uniform = first(i) == first(0) && second(i) == second(0);
        }
        return uniform
                ? Optional.of(new MapRuns.Run(number(), number() + 1, kind(0), seq(0)))
                : Optional.empty();
    }

    public byte kind(int index) {
        return (byte) (first(index) >>> 62);
    }

    /** Returns a block's kind for block status, in which a lost block counts as data. */
    public byte reportedKind(int index) {
        byte kind = kind(index);
        return kind == BlockEntry.LOST ? BlockEntry.DATA : kind;
    }

    public long seq(int index) {
        long word = first(index);
        long seq = word >>> AT_BITS << 32 | second(index) >>> 32;
        return seq & ((word & ENCODED) == 0 ? MAX_SEQ : MAX_ENCODED_SEQ);
    }

    @Override
    long seqBound(int index) {
        return seq(index);
    }

    @Override
    public int encodedBytes(int index) {
        long word = first(index);
        return (word & ENCODED) == 0
                ? 0
                : (((int) (word >>> LENGTH_SHIFT) & LENGTH_MASK) + 1) * BlockCodec.UNIT;
    }

    public BlockEntry entry(int index) {
        return new BlockEntry(index, kind(index), checksum(index), seq(index), encodedBytes(index));
    }

    @Override
    public long at(int index) {
        return (first(index) & AT_MASK) << 3;
    }

    public int checksum(int index) {
        return (int) second(index);
    }

    /**
     * Returns whether the page has an entry for a block. A block that was never written has none.
     */
    public boolean hasEntry(int index) {
        return first(index) != 0 || second(index) != 0;
    }

    /** Returns whether a block is lost and its exact seq is unknown; see {@link #UNSURE}. */
    public boolean unsure(int index) {
        return kind(index) == BlockEntry.LOST && checksum(index) == UNSURE;
    }

    @Override
    void put(int index, byte kind, long seq, long at, int checksum, int encodedBytes) {
        if (seq < 0
                || seq > (encodedBytes == 0 ? MAX_SEQ : MAX_ENCODED_SEQ)
                || (at & 7) != 0
                || at >= MAX_BYTES) {
            throw new IllegalArgumentException("seq " + seq + ", location " + at);
        }
        long offset = (long) index << 4;
        words.set(WORD, offset, firstWord(kind, seq, at, encodedBytes));
        words.set(WORD, offset + Long.BYTES, secondWord(seq, checksum));
        markChanged(index);
    }

    private void markChanged(int index) {
        long bits = maskAt(index >>> 6);
        words.set(WORD, bits, words.get(WORD, bits) | 1L << index);
    }

    static long firstWord(byte kind, long seq, long at, int encodedBytes) {
        long encoding =
                encodedBytes == 0
                        ? 0
                        : ENCODED | (encodedBytes / BlockCodec.UNIT - 1L) << LENGTH_SHIFT;
        return (long) kind << 62 | encoding | seq >>> 32 << AT_BITS | at >>> 3;
    }

    static long secondWord(long seq, int checksum) {
        return seq << 32 | (checksum & 0xffffffffL);
    }

    /** Returns whether a block has changed since the page was last stored in full. */
    boolean isChanged(int index) {
        return (words.get(WORD, maskAt(index >>> 6)) & 1L << index) != 0;
    }

    private static long maskAt(int word) {
        return Blocks.SIZE + (long) word * Long.BYTES;
    }

    @Override
    void dirty(boolean now) {
        super.dirty(now);
        whole &= now;
    }

    /** Returns whether the page must be stored in full next time, however little has changed. */
    boolean whole() {
        return whole;
    }

    void storeWhole() {
        whole = true;
    }

    /**
     * Returns the layer to which an old version from this page was last moved. Used only for pages
     * of the current map.
     */
    int layer() {
        return layer;
    }

    void layer(int now) {
        layer = now;
    }

    /** Returns a bitmap of the blocks that are lost or have a seq above {@code after}. */
    long[] changedAfter(long after) {
        long[] mask = new long[Blocks.PER_PAGE / Long.SIZE];
        if (isOfRun()) {
            Arrays.fill(mask, seq(0) > after ? -1 : 0);
            return mask;
        }
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            if (seq(i) > after || kind(i) == BlockEntry.LOST) {
                mask[i >>> 6] |= 1L << i;
            }
        }
        return mask;
    }

    @Override
    public long newest() {
        long newest = 0;
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            newest = Math.max(newest, kind(i) == BlockEntry.LOST ? StoredPage.ANY : seq(i));
        }
        return newest;
    }

    public byte[] toBytes() {
        return words.asSlice(0, Blocks.SIZE).toArray(JAVA_BYTE);
    }

    /** Replaces the content with a stored full copy. */
    void fill(byte[] bytes) {
        MemorySegment.copy(bytes, 0, words, JAVA_BYTE, 0, Blocks.SIZE);
        forgetChanges();
    }

    /** Copies some entries of another page's full copy. They count as changed. */
    void select(byte[] bytes, Selection selected) {
        for (int index : selected.indexes().toArray()) {
            MemorySegment.copy(bytes, index << 4, words, JAVA_BYTE, (long) index << 4, BLOCK_BYTES);
            markChanged(index);
        }
    }

    /** Clears the delta bitmap, after the page was stored in full. */
    void forgetChanges() {
        words.asSlice(Blocks.SIZE, MASK_BYTES).fill((byte) 0);
    }

    @Override
    public int changed() {
        int changed = 0;
        for (int word = 0; word < MASK_BYTES / Long.BYTES; word++) {
            changed += Long.bitCount(words.get(WORD, maskAt(word)));
        }
        return changed;
    }

    /** Returns the length of a delta with this many blocks. */
    static int changesBytes(int changed) {
        return MASK_BYTES + changed * BLOCK_BYTES;
    }

    @Override
    public byte[] changes() {
        byte[] changes = new byte[changesBytes(changed())];
        MemorySegment.copy(words, JAVA_BYTE, Blocks.SIZE, changes, 0, MASK_BYTES);
        int to = MASK_BYTES;
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            if (isChanged(i)) {
                MemorySegment.copy(words, JAVA_BYTE, (long) i << 4, changes, to, BLOCK_BYTES);
                to += BLOCK_BYTES;
            }
        }
        return changes;
    }

    /** Applies a delta from {@link #changes} on top of its full copy. It replaces the bitmap. */
    void apply(byte[] changes) {
        MemorySegment.copy(changes, 0, words, JAVA_BYTE, Blocks.SIZE, MASK_BYTES);
        int from = MASK_BYTES;
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            if (isChanged(i)) {
                MemorySegment.copy(changes, from, words, JAVA_BYTE, (long) i << 4, BLOCK_BYTES);
                from += BLOCK_BYTES;
            }
        }
    }
}
