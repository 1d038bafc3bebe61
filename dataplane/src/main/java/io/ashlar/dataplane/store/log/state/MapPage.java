package io.ashlar.dataplane.store.log.state;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Where the 256 blocks of a page are: 16 bytes a block, the same in memory and on disk.
 *
 * <p>First word: kind (2 bits), high 18 bits of the seq, location in units of 8 bytes (44 bits).
 * Second word: low 32 bits of the seq, CRC32C of the block (32 bits). That bounds a device to 128
 * TiB and an extent to 2^50 changes.
 *
 * <p>Behind them in memory is a bit for each block that changed since the page was last stored
 * whole: if those are few a checkpoint stores only them ({@link #changes}).
 */
public final class MapPage {

    /**
     * In place of a lost block's checksum: the page that knew of it was damaged, and the seq is but
     * the highest that it can have had.
     */
    public static final int UNSURE = 1;

    /** What a page takes in memory. */
    static final int MEMORY = Blocks.SIZE + Blocks.PER_PAGE / Byte.SIZE;

    public static final long MAX_SEQ = (1L << 50) - 1;
    public static final long MAX_BYTES = 1L << 47;

    private static final ValueLayout.OfLong WORD = JAVA_LONG.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final int AT_BITS = 44;
    private static final long AT_MASK = (1L << AT_BITS) - 1;
    private static final long SEQ_HIGH_MASK = (1L << 18) - 1;
    private static final int BLOCK_BYTES = 16;
    private static final int MASK_BYTES = MEMORY - Blocks.SIZE;

    private final BlockMap map;
    private final int number;
    private final MemorySegment words;
    private boolean dirty;
    private boolean pending;
    private boolean whole;
    private int layer;

    /** Page {@code number} of {@code map}, as {@code words} says: all zeros for one of holes. */
    MapPage(BlockMap map, int number, MemorySegment words) {
        this.map = map;
        this.number = number;
        this.words = words;
    }

    public BlockMap map() {
        return map;
    }

    public int number() {
        return number;
    }

    MemorySegment words() {
        return words;
    }

    private long first(int index) {
        return words.get(WORD, (long) index << 4);
    }

    private long second(int index) {
        return words.get(WORD, ((long) index << 4) + Long.BYTES);
    }

    public byte kind(int index) {
        return (byte) (first(index) >>> 62);
    }

    /** What a survey tells of a block: a lost one counts as data. */
    public byte reportedKind(int index) {
        byte kind = kind(index);
        return kind == BlockEntry.LOST ? BlockEntry.DATA : kind;
    }

    public long seq(int index) {
        long high = (first(index) >>> AT_BITS) & SEQ_HIGH_MASK;
        return high << 32 | second(index) >>> 32;
    }

    /** Byte offset in the log; 0 without bytes. */
    public long at(int index) {
        return (first(index) & AT_MASK) << 3;
    }

    public int checksum(int index) {
        return (int) second(index);
    }

    /** Whether it says anything of a block: what was never written says nothing. */
    public boolean hasEntry(int index) {
        return first(index) != 0 || second(index) != 0;
    }

    /** Whether the seq of a lost block is not known, see {@link #UNSURE}. */
    public boolean unsure(int index) {
        return kind(index) == BlockEntry.LOST && checksum(index) == UNSURE;
    }

    void put(int index, byte kind, long seq, long at, int checksum) {
        if (seq < 0 || seq > MAX_SEQ || (at & 7) != 0 || at >= MAX_BYTES) {
            throw new IllegalArgumentException("seq " + seq + ", location " + at);
        }
        long offset = (long) index << 4;
        words.set(WORD, offset, (long) kind << 62 | seq >>> 32 << AT_BITS | at >>> 3);
        words.set(WORD, offset + Long.BYTES, seq << 32 | (checksum & 0xffffffffL));
        long bits = maskAt(index >>> 6);
        words.set(WORD, bits, words.get(WORD, bits) | 1L << index);
    }

    private static long maskAt(int word) {
        return Blocks.SIZE + (long) word * Long.BYTES;
    }

    /** Whether the next checkpoint has to store it. */
    public boolean dirty() {
        return dirty;
    }

    void dirty(boolean now) {
        dirty = now;
        pending &= now;
        whole &= now;
    }

    /** Whether it has to be stored whole next time, however little changed. */
    boolean whole() {
        return whole;
    }

    void storeWhole() {
        whole = true;
    }

    /** Of what blocks hold now: which layer took the last version that a change replaced here. */
    int layer() {
        return layer;
    }

    void layer(int now) {
        layer = now;
    }

    /** Whether the checkpoint under way has yet to store it, as it is now. */
    public boolean pending() {
        return pending;
    }

    public void pending(boolean now) {
        pending = now;
    }

    /** The bits of the blocks that hold a change above {@code after}, or are lost. */
    long[] changedAfter(long after) {
        long[] mask = new long[Blocks.PER_PAGE / Long.SIZE];
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            if (seq(i) > after || kind(i) == BlockEntry.LOST) {
                mask[i >>> 6] |= 1L << i;
            }
        }
        return mask;
    }

    /** The highest seq of a change that it holds; {@link StoredPage#ANY} if a block is lost. */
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

    /** Takes the place of all of it, as it was stored whole. */
    void fill(byte[] bytes) {
        MemorySegment.copy(bytes, 0, words, JAVA_BYTE, 0, Blocks.SIZE);
        forgetChanges();
    }

    /** It was stored whole as it is now. */
    void forgetChanges() {
        words.asSlice(Blocks.SIZE, MASK_BYTES).fill((byte) 0);
    }

    /** How many blocks changed since it was last stored whole. */
    public int changed() {
        int changed = 0;
        for (int word = 0; word < MASK_BYTES / Long.BYTES; word++) {
            changed += Long.bitCount(words.get(WORD, maskAt(word)));
        }
        return changed;
    }

    /** Length of {@link #changes} for so many blocks. */
    static int changesBytes(int changed) {
        return MASK_BYTES + changed * BLOCK_BYTES;
    }

    /**
     * The blocks that changed since it was last stored whole: their 256 bits, then 16 bytes each.
     */
    public byte[] changes() {
        byte[] changes = new byte[changesBytes(changed())];
        MemorySegment.copy(words, JAVA_BYTE, Blocks.SIZE, changes, 0, MASK_BYTES);
        int to = MASK_BYTES;
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            if ((words.get(WORD, maskAt(i >>> 6)) & 1L << i) != 0) {
                MemorySegment.copy(words, JAVA_BYTE, (long) i << 4, changes, to, BLOCK_BYTES);
                to += BLOCK_BYTES;
            }
        }
        return changes;
    }

    /** Puts {@link #changes} on what was stored whole before them. */
    void apply(byte[] changes) {
        MemorySegment.copy(changes, 0, words, JAVA_BYTE, Blocks.SIZE, MASK_BYTES);
        int from = MASK_BYTES;
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            if ((words.get(WORD, maskAt(i >>> 6)) & 1L << i) != 0) {
                MemorySegment.copy(changes, from, words, JAVA_BYTE, (long) i << 4, BLOCK_BYTES);
                from += BLOCK_BYTES;
            }
        }
    }
}
