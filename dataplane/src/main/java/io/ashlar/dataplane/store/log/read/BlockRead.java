package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.log.format.BlockCodec;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.state.MapPage;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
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

    /** For the first block of each run, whether the run needs no further read. */
    private final boolean[] fetched;

    /** Creates a read of {@code count} blocks. Blocks that are not added read as zeros. */
    public BlockRead(ByteSource log, int count) {
        this.log = log;
        this.at = new long[count];
        this.seqs = new long[count];
        this.checksums = new int[count];
        this.lengths = new int[count];
        Arrays.fill(checksums, Checksum.ZERO_BLOCK);
        this.bad = new boolean[count];
        this.fetched = new boolean[count];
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
        }
    }

    /** Returns the blocks' log offsets, with 0 for a block without data. */
    public long[] locations() {
        return at;
    }

    /** Returns the number of bytes to read from the log. */
    long dataBytes() {
        return Arrays.stream(lengths).asLongStream().sum();
    }

    /** Returns whether this read has at most {@link #MAX_CACHED_BLOCKS} blocks. */
    boolean isShort() {
        return at.length <= MAX_CACHED_BLOCKS;
    }

    /** Reads and verifies the blocks not yet fetched, with one read for each contiguous run. */
    public void run() throws IOException {
        int n;
        for (int i = 0; i < at.length; i += n) {
            n = contiguousBlocks(i);
            if (at[i] != 0 && !fetched[i]) {
                read(i, n);
            }
        }
    }

    /** Returns the length of the run of blocks that are contiguous in the log. */
    private int contiguousBlocks(int first) {
        int n = 1;
        while (at[first] != 0
                && first + n < at.length
                && at[first + n] == at[first + n - 1] + lengths[first + n - 1]) {
            n++;
        }
        return n;
    }

    /** Returns the length of a run in the log. */
    private int length(int first, int count) {
        int last = first + count - 1;
        return (int) (at[last] - at[first]) + lengths[last];
    }

    private boolean hasCompressed(int first, int count) {
        return length(first, count) < count << Blocks.SHIFT;
    }

    /**
     * Decodes block {@code i} into the result, from the bytes of a run that starts with block
     * {@code first}. Returns whether it is valid.
     */
    private boolean decode(int i, byte[] run, int first) {
        return BlockCodec.decode(
                run,
                (int) (at[i] - at[first]),
                lengths[i],
                checksums[i],
                bytes(),
                i << Blocks.SHIFT);
    }

    /** Returns a new list of the pieces that have not been fetched. */
    List<Piece> missingPieces() {
        List<Piece> pieces = new ArrayList<>();
        int n;
        for (int i = 0; i < at.length; i += n) {
            n = contiguousBlocks(i);
            if (at[i] != 0 && !fetched[i]) {
                pieces.add(new Piece(i, n, at[i], length(i, n)));
            }
        }
        return pieces;
    }

    /** Reads and verifies a piece if it is short and cached, and returns whether it was. */
    boolean takeCached(CachedBytes cache, Piece piece) {
        return piece.count <= MAX_CACHED_BLOCKS
                && cache.read(piece.length, piece.at, sink(piece.first, piece.count));
    }

    /** Copies a piece from {@code source}. It counts as fetched only if all checksums match. */
    void takeIfValid(Piece piece, MemorySegment source, long offset) {
        if (hasCompressed(piece.first, piece.count)) {
            byte[] run = source.asSlice(offset, piece.length).toArray(ValueLayout.JAVA_BYTE);
            fetched[piece.first] =
                    IntStream.range(piece.first, piece.first + piece.count)
                            .allMatch(i -> decode(i, run, piece.first));
            return;
        }
        byte[] bytes = bytes();
        MemorySegment.copy(
                source,
                ValueLayout.JAVA_BYTE,
                offset,
                bytes,
                piece.first << Blocks.SHIFT,
                piece.count << Blocks.SHIFT);
        for (int i = piece.first; i < piece.first + piece.count; i++) {
            if (Checksum.ofBlock(bytes, i << Blocks.SHIFT) != checksums[i]) {
                return;
            }
        }
        fetched[piece.first] = true;
    }

    /**
     * Reads and verifies the blocks of a short read from the page cache. Returns false if any is
     * not cached.
     */
    boolean runCached(CachedBytes cache) {
        int n;
        for (int i = 0; i < at.length; i += n) {
            n = contiguousBlocks(i);
            if (at[i] != 0 && !cache.read(length(i, n), at[i], sink(i, n))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Like {@link #runCached}, but starts fetching all blocks that are not cached, so that the disk
     * reads them concurrently. Long contiguous ranges are left to the kernel's readahead.
     */
    boolean fetch(CachedBytes cache) {
        boolean there = true;
        int n;
        for (int i = 0; i < at.length; i += n) {
            n = contiguousBlocks(i);
            there &= fetch(cache, i, n);
        }
        return there;
    }

    private boolean fetch(CachedBytes cache, int first, int count) {
        return at[first] == 0
                || fetched[first]
                || (count <= MAX_CACHED_BLOCKS
                        && cache.fetch(length(first, count), at[first], sink(first, count)));
    }

    /**
     * Like {@link #run}, but with all disk reads in flight at once. Blocks that have arrived are
     * taken from the page cache, so that only real waits count towards the disk's latency.
     */
    public void runConcurrently(CachedBytes cache) throws IOException {
        if (fetch(cache)) {
            return;
        }
        int n;
        for (int i = 0; i < at.length; i += n) {
            n = contiguousBlocks(i);
            if (!fetch(cache, i, n)) {
                read(i, n);
            }
        }
    }

    /**
     * Returns a sink that verifies blocks and copies them into the result. It verifies before
     * copying, while the data is in the CPU cache. If the whole read is contiguous, it uses {@code
     * Arrays.copyOf}, which avoids zeroing the new array. Each of these two measures saves a
     * significant part of the cost of a cached read.
     */
    private CachedBytes.Sink sink(int first, int count) {
        if (hasCompressed(first, count)) {
            return found -> {
                for (int i = first; i < first + count; i++) {
                    bad[i] = !decode(i, found, first);
                }
                fetched[first] = true;
            };
        }
        return found -> {
            for (int i = 0; i < count; i++) {
                bad[first + i] = Checksum.ofBlock(found, i << Blocks.SHIFT) != checksums[first + i];
            }
            if (count == at.length) {
                bytes = Arrays.copyOf(found, count << Blocks.SHIFT);
            } else {
                System.arraycopy(found, 0, bytes(), first << Blocks.SHIFT, count << Blocks.SHIFT);
            }
            fetched[first] = true; // last, because the allocation above may fail
        };
    }

    private void read(int first, int count) throws IOException {
        if (hasCompressed(first, count)) {
            readCompressed(first, first + count);
        } else {
            readPlain(first, count);
        }
    }

    private void readCompressed(int first, int end) throws IOException {
        for (int i = first; i < end; ) {
            int from = i;
            byte[] run = new byte[length(from, end - from)];
            long readTo = at[from] + log.read(ByteBuffer.wrap(run), at[from]);
            for (; i < end && at[i] + lengths[i] <= readTo; i++) {
                bad[i] = !decode(i, run, from);
            }
            if (i < end) {
                bad[i++] = true;
            }
        }
    }

    private void readPlain(int first, int count) throws IOException {
        byte[] bytes = bytes();
        int i = first;
        int end = first + count;
        while (i < end) {
            int from = i << Blocks.SHIFT;
            int n = log.read(ByteBuffer.wrap(bytes, from, (end << Blocks.SHIFT) - from), at[i]);
            for (int whole = n >>> Blocks.SHIFT; whole > 0; whole--, i++) {
                bad[i] = Checksum.ofBlock(bytes, i << Blocks.SHIFT) != checksums[i];
            }
            if (i < end) {
                bad[i++] = true; // skip the unreadable block; later ones may be good
            }
        }
    }

    /** Discards the data, and keeps only the verification results. */
    void releaseBytes() {
        bytes = null;
    }

    /** Returns whether no block is lost or has failed verification. */
    boolean allValid() {
        for (boolean one : bad) {
            if (one) {
                return false;
            }
        }
        return true;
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
