package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.store.file.BatchReader;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.log.format.BlockCodec;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.BlockTag;
import io.ashlar.dataplane.store.log.state.MapPage;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One read of blocks from the log. It first copies the blocks' offsets and checksums from the block
 * map, and then reads and verifies the blocks, possibly on another thread. Garbage collection may
 * reuse a segment between these two steps, so the caller must either pin the segments, or check
 * afterwards that they were not reused.
 */
public final class BlockRead {

    static final int MAX_CACHED_BLOCKS = CachedBytes.MOST / Blocks.SIZE;

    private static final int MAX_PIECE_BYTES = BatchReader.MAX_RANGE_BYTES;

    private static final ValueLayout.OfLong TAG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private static final int MIN_SCATTERED_RUNS = 16;
    private static final int MAX_SCATTERED_RUN_BLOCKS = 4;

    /** A run of {@code count} blocks, from block {@code first}, that is contiguous in the log. */
    record Piece(int first, int count, long at, int length) {
        long end() {
            return at + length;
        }
    }

    private final ByteSource log;
    private final long[] at;
    private final long[] seqs;
    private final int[] checksums;
    private final int[] lengths;
    private byte @Nullable [] bytes;
    private final boolean[] bad;

    /** The blocks that have yet to be read. */
    private final boolean[] missing;

    /** The blocks whose checksum is in their tag, and what that tag is bound to. */
    private final boolean[] tagged;

    private final long[] bindings;

    /** Creates a read of {@code count} blocks. Blocks that are not added read as zeros. */
    public BlockRead(ByteSource log, int count) {
        this.log = log;
        this.at = new long[count];
        this.seqs = new long[count];
        this.checksums = new int[count];
        this.lengths = new int[count];
        Arrays.fill(checksums, Checksum.ZERO_BLOCK);
        this.bad = new boolean[count];
        this.missing = new boolean[count];
        this.tagged = new boolean[count];
        this.bindings = new long[count];
    }

    /**
     * Selects the data for block {@code i} of this read: the block version that entry {@code index}
     * of {@code page} describes.
     */
    public void add(int i, MapPage page, int index) {
        add(i, page.entry(index), page.at(index));
    }

    /** Selects the data for block {@code i} of this read: the version at a log offset. */
    public void add(int i, BlockEntry version, long offset) {
        seqs[i] = version.seq();
        bad[i] = version.kind() == BlockEntry.LOST;
        if (version.kind() == BlockEntry.DATA) {
            at[i] = offset;
            checksums[i] = version.checksum();
            lengths[i] = version.storedBytes();
            missing[i] = true;
        }
    }

    /**
     * Selects the data for block {@code i} of this read: a version whose checksum is in its {@link
     * BlockTag}. If the tag does not match, the block counts as bad although it may be intact.
     */
    void addTagged(int i, long offset, int storedBytes, long binding) {
        tagged[i] = true;
        bindings[i] = binding;
        at[i] = offset;
        lengths[i] = storedBytes;
        missing[i] = true;
    }

    /** Returns the blocks' log offsets, with 0 for a block without data. */
    public long[] locations() {
        return at;
    }

    /** Returns the number of bytes to read from the log. */
    long dataBytes() {
        long bytes = 0;
        for (int length : lengths) {
            bytes += length;
        }
        return bytes;
    }

    /** Returns whether the blocks lie in many short runs, each of which takes a disk request. */
    public boolean isScattered() {
        int blocks = 0;
        int runs = 0;
        long end = 0;
        for (int i = 0; i < at.length; i++) {
            if (at[i] != 0) {
                blocks++;
                runs += at[i] < end || at[i] - end > ReadRange.MAX_GAP ? 1 : 0;
                end = end(i);
            }
        }
        return runs >= MIN_SCATTERED_RUNS && blocks <= runs * MAX_SCATTERED_RUN_BLOCKS;
    }

    /** Returns whether this read has at most {@link #MAX_CACHED_BLOCKS} blocks. */
    boolean isShort() {
        return at.length <= MAX_CACHED_BLOCKS;
    }

    /** Returns a new list of the pieces that have yet to be read, none longer than this. */
    List<Piece> missingPieces(int maxBytes) {
        List<Piece> pieces = new ArrayList<>();
        for (int i = 0; i < at.length; i++) {
            if (missing[i]) {
                int first = i;
                while (continues(i) && end(i + 1) - at[first] <= maxBytes) {
                    i++;
                }
                pieces.add(new Piece(first, i + 1 - first, at[first], (int) (end(i) - at[first])));
            }
        }
        return pieces;
    }

    private long end(int i) {
        return at[i] + lengths[i] + (tagged[i] ? BlockTag.BYTES : 0);
    }

    /** Returns whether the next block is missing, and follows this one in the log. */
    private boolean continues(int i) {
        if (i + 1 == at.length || !missing[i + 1]) {
            return false;
        }
        long gap = at[i + 1] - at[i] - lengths[i];
        return gap == 0 || gap == BlockTag.BYTES;
    }

    /** Returns whether every block has been read, whether or not it was valid. */
    boolean isComplete() {
        return !any(missing);
    }

    /**
     * Takes a piece from a direct read. Blocks that fail verification stay missing, because only a
     * read through the page cache can declare a block bad.
     */
    void takeIfValid(Piece piece, MemorySegment source, long offset) {
        for (int i = piece.first; i < piece.first + piece.count; i++) {
            missing[i] = !decode(i, source, offset + at[i] - piece.at);
        }
    }

    /** Takes the blocks that end within {@code length} bytes; returns the first that does not. */
    private int take(Piece piece, MemorySegment source, int length) {
        int i = piece.first;
        for (; i < piece.first + piece.count && end(i) - piece.at <= length; i++) {
            bad[i] = !decode(i, source, at[i] - piece.at);
            missing[i] = false; // last, because an allocation above may fail
        }
        return i;
    }

    /** Copies or decompresses block {@code i} into the result, and returns whether it is valid. */
    private boolean decode(int i, MemorySegment source, long offset) {
        if (tagged[i]) {
            long tag = source.get(TAG, offset + lengths[i]);
            if (!BlockTag.matches(tag, bindings[i])) {
                return false;
            }
            checksums[i] = BlockTag.checksum(tag);
        }
        int to = i << Blocks.SHIFT;
        if (lengths[i] < Blocks.SIZE) {
            byte[] stored = source.asSlice(offset, lengths[i]).toArray(ValueLayout.JAVA_BYTE);
            return BlockCodec.decode(stored, 0, lengths[i], checksums[i], bytes(), to);
        }
        MemorySegment.copy(source, ValueLayout.JAVA_BYTE, offset, bytes(), to, Blocks.SIZE);
        return Checksum.ofBlock(bytes(), to) == checksums[i];
    }

    /** Reads and verifies a piece if it is cached, and returns whether it was. */
    boolean takeCached(CachedBytes cache, Piece piece) {
        return cache.read(piece.length, piece.at, sink(piece));
    }

    private CachedBytes.Sink sink(Piece piece) {
        return found -> take(piece, MemorySegment.ofArray(found), piece.length);
    }

    /** Takes pieces from the page cache. Returns false at the first that is not cached. */
    boolean runCached(CachedBytes cache) {
        for (Piece piece : missingPieces(CachedBytes.MOST)) {
            if (!takeCached(cache, piece)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Like {@link #runCached}, but starts fetching all pieces that are not cached, so that the disk
     * reads them concurrently. The long pieces of a long read are left to the kernel's readahead.
     */
    boolean fetch(CachedBytes cache) {
        missingPieces(isShort() ? CachedBytes.MOST : MAX_PIECE_BYTES)
                .forEach(piece -> fetch(cache, piece));
        return isComplete();
    }

    private boolean fetch(CachedBytes cache, Piece piece) {
        return piece.length <= CachedBytes.MOST && cache.fetch(piece.length, piece.at, sink(piece));
    }

    /** Reads and verifies the missing blocks in the order of the log, one range after another. */
    public void run() throws IOException {
        for (ReadRange range : ReadRange.of(this, MAX_PIECE_BYTES)) {
            byte[] buffer = new byte[range.length()];
            if (log.read(ByteBuffer.wrap(buffer), range.at()) == buffer.length) {
                range.take(MemorySegment.ofArray(buffer));
            }
        }
        for (Piece piece : missingPieces(MAX_PIECE_BYTES)) {
            read(piece);
        }
    }

    /**
     * Like {@link #run}, but with all disk reads in flight at once. Blocks that have arrived are
     * taken from the page cache, so that only real waits count towards the disk's latency.
     */
    public void runConcurrently(CachedBytes cache) throws IOException {
        boolean _ = fetch(cache);
        for (Piece piece : missingPieces(MAX_PIECE_BYTES)) {
            if (!fetch(cache, piece)) {
                read(piece);
            }
        }
    }

    /** Skips an unreadable block, because later ones may be good. */
    private void read(Piece whole) throws IOException {
        byte[] buffer = new byte[whole.length];
        int end = whole.first + whole.count;
        for (int i = whole.first; i < end; i++) {
            Piece rest = new Piece(i, end - i, at[i], (int) (whole.end() - at[i]));
            int length = log.read(ByteBuffer.wrap(buffer, 0, rest.length), rest.at);
            i = take(rest, MemorySegment.ofArray(buffer), length);
            if (i < end) {
                bad[i] = true;
                missing[i] = false;
            }
        }
    }

    /** Discards the data, and keeps only the verification results. */
    void releaseBytes() {
        bytes = null;
    }

    /** Returns whether no block is lost or has failed verification. */
    boolean allValid() {
        return !any(bad);
    }

    private static boolean any(boolean[] flags) {
        for (boolean flag : flags) {
            if (flag) {
                return true;
            }
        }
        return false;
    }

    /** Returns the indexes of the blocks that are lost or have failed verification. */
    public int[] bad() {
        int[] found = new int[bad.length];
        int n = 0;
        for (int i = 0; i < bad.length; i++) {
            if (bad[i]) {
                found[n++] = i;
            }
        }
        return Arrays.copyOf(found, n);
    }

    public boolean isBad(int i) {
        return bad[i];
    }

    /** Returns the valid blocks only. */
    Payload good() {
        if (allValid()) {
            return new Payload(bytes(), checksums);
        }
        int[] good = IntStream.range(0, bad.length).filter(i -> !bad[i]).toArray();
        byte[] blocks = new byte[good.length << Blocks.SHIFT];
        for (int i = 0; i < good.length; i++) {
            System.arraycopy(
                    bytes(), good[i] << Blocks.SHIFT, blocks, i << Blocks.SHIFT, Blocks.SIZE);
        }
        return new Payload(blocks, Arrays.stream(good).map(i -> checksums[i]).toArray());
    }

    public long seq(int i) {
        return seqs[i];
    }

    public byte[] bytes() {
        byte[] present = bytes;
        if (present == null) {
            present = new byte[at.length << Blocks.SHIFT];
            bytes = present;
        }
        return present;
    }

    public int[] checksums() {
        return checksums;
    }
}
