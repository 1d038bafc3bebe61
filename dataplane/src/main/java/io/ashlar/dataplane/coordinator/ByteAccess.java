package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.Together;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * Provides byte-granular I/O on top of a volume's whole blocks, and encrypts and decrypts the
 * blocks. A partial block is written by read-modify-write. Other changes and later reads of that
 * block wait until the write has been submitted. Runs on the volume's loop.
 */
public final class ByteAccess {

    /** The most fetched blocks that wait to be stored: 16 MiB. */
    private static final int MAX_STORING_BLOCKS = 4096;

    private final VolumeCoordinator volume;
    private final BlockCipher cipher;
    private final BlockLocks locks = new BlockLocks();
    private int storingBlocks;

    /**
     * Wraps a volume. All changes of the volume must go through this object.
     *
     * @param cipher converts between the clients' data and the stored blocks
     */
    public ByteAccess(VolumeCoordinator volume, BlockCipher cipher) {
        this.volume = volume;
        this.cipher = cipher;
    }

    /** Reads {@code length} bytes, at least 1. */
    public void read(long offset, int length, Reply<byte[]> reply) {
        long first = offset >>> Blocks.SHIFT;
        long end = Blocks.covering(offset + length);
        int from = (int) (offset - (first << Blocks.SHIFT));
        Reply<Payload> blocks =
                Reply.then(
                        kept -> reply.done(slice(cipher.open(first, kept), from, length)), reply);
        locks.read(first, end, () -> volume.read(first, (int) (end - first), blocks));
    }

    /**
     * Returns {@code length} bytes starting at {@code from}. If that is the whole array, it is
     * returned without a copy.
     */
    static byte[] slice(byte[] read, int from, int length) {
        boolean whole = from == 0 && length == read.length;
        return whole ? read : Arrays.copyOfRange(read, from, from + length);
    }

    /** Writes at least 1 byte. Takes ownership of the array. */
    public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
        long first = offset >>> Blocks.SHIFT;
        long end = Blocks.covering(offset + data.length);
        List<Long> partial = new ArrayList<>(2);
        if ((offset & (Blocks.SIZE - 1)) != 0) {
            partial.add(first);
        }
        boolean unaligned = ((offset + data.length) & (Blocks.SIZE - 1)) != 0;
        if (unaligned && !partial.contains(end - 1)) {
            partial.add(end - 1);
        }
        if (partial.isEmpty()) {
            locks.pass(first, end, () -> store(first, data, fua, reply));
        } else {
            // Lock the whole blocks too: another read-modify-write must not read their old data.
            locks.hold(first, end, held -> modify(held, partial, offset, data, fua, reply));
        }
    }

    private void modify(
            BlockLocks.Held held,
            List<Long> partial,
            long offset,
            byte[] data,
            boolean fua,
            Reply<Done> reply) {
        long first = held.first();
        byte[] merged = new byte[(int) (held.end() - first) << Blocks.SHIFT];
        Together<Done> read =
                new Together<>(
                        partial.size(),
                        Done.DONE,
                        locked(
                                held,
                                _ -> {
                                    int at = (int) (offset - (first << Blocks.SHIFT));
                                    System.arraycopy(data, 0, merged, at, data.length);
                                    store(first, merged, fua, reply);
                                },
                                reply));
        for (long block : partial) {
            int at = (int) (block - first) << Blocks.SHIFT;
            Consumer<Payload> keep =
                    got -> System.arraycopy(cipher.open(block, got), 0, merged, at, Blocks.SIZE);
            volume.read(block, 1, read.part(keep));
        }
    }

    /**
     * Submits whole blocks of plaintext. Runs of zeros become records without data. Their blocks
     * are not trimmed, so they stay allocated in the block status, like any written block. All
     * parts are submitted in one step, so that no other request is ordered between them.
     */
    private void store(long first, byte[] plain, boolean fua, Reply<Done> reply) {
        List<BlockRange> zeros = ZeroBlocks.in(plain);
        if (zeros.isEmpty()) {
            volume.write(first, cipher.seal(first, plain), fua, reply);
            return;
        }
        int blocks = plain.length >>> Blocks.SHIFT;
        Together<Done> all =
                new Together<>(
                        2 * zeros.size() + 1,
                        Done.DONE,
                        fua ? volume.thenFlush(first, blocks, reply) : reply);
        int next = 0;
        for (BlockRange run : zeros) {
            storeData(first, plain, next, (int) run.first(), all.part());
            volume.zero(first + run.first(), run.count(), false, false, all.part());
            next = (int) run.end();
        }
        storeData(first, plain, next, blocks, all.part());
    }

    /** Submits the blocks of {@code plain} from index {@code from} up to {@code to}, if any. */
    private void storeData(long first, byte[] plain, int from, int to, Reply<Done> reply) {
        if (from == to) {
            reply.done(Done.DONE);
            return;
        }
        byte[] part = Arrays.copyOfRange(plain, from << Blocks.SHIFT, to << Blocks.SHIFT);
        volume.write(first + from, cipher.seal(first + from, part), false, reply);
    }

    /** Runs {@code next} under the lock and then unlocks. A failure also unlocks. */
    private <T> Reply<T> locked(BlockLocks.Held held, Consumer<T> next, Reply<Done> reply) {
        return new Reply<>() {
            @Override
            public void done(T result) {
                next.accept(result);
                locks.release(held);
            }

            @Override
            public void failed(ErrorCode code, String message) {
                locks.release(held);
                reply.failed(code, message);
            }
        };
    }

    /**
     * Zeros a range. The whole blocks are zeroed by a journal record that carries no data, and the
     * unaligned ends by ordinary writes.
     */
    public void zero(long offset, long length, boolean trim, boolean fua, Reply<Done> reply) {
        long first = Blocks.covering(offset);
        long end = (offset + length) >>> Blocks.SHIFT;
        if (end <= first) {
            write(offset, new byte[(int) length], fua, reply); // within two blocks at most
            return;
        }
        int head = (int) ((first << Blocks.SHIFT) - offset);
        int tail = (int) (offset + length - (end << Blocks.SHIFT));
        Together<Done> all =
                new Together<>(1 + (head > 0 ? 1 : 0) + (tail > 0 ? 1 : 0), Done.DONE, reply);
        if (head > 0) {
            write(offset, new byte[head], fua, all.part());
        }
        Reply<Done> middle = all.part();
        locks.pass(first, end, () -> volume.zero(first, end - first, trim, fua, middle));
        if (tail > 0) {
            write(end << Blocks.SHIFT, new byte[tail], fua, all.part());
        }
    }

    /** See {@link VolumeCoordinator#findInherited}. */
    void findInherited(long first, int count, Reply<BlockRuns> reply) {
        locks.read(first, first + count, () -> volume.findInherited(first, count, reply));
    }

    /**
     * Copies inherited blocks into the clone. They are not re-encrypted, because a clone has the
     * same key as its origin snapshot. Clients are not blocked while the blocks are read, and
     * blocks that they change meanwhile are skipped.
     *
     * @param data the blocks to copy; bit 0 stands for block {@code first}
     */
    void copyInherited(long first, int count, BitSet data, Reply<Done> reply) {
        volume.readInBackground(
                first,
                count,
                Reply.then(blocks -> copyInherited(first, data, blocks, reply), reply));
    }

    /**
     * Stores blocks that a client's read has fetched from the origin, unless they are zeros or no
     * longer inherited. The client does not wait for that. Blocks that do not fit are left to the
     * copy of the origin.
     */
    public void storeFetched(long first, Payload blocks) {
        BitSet data = new BitSet();
        data.set(0, blocks.blocks());
        data.andNot(zeroRuns(blocks));
        if (data.isEmpty()
                || storingBlocks >= MAX_STORING_BLOCKS
                || volume.freeBytes(layout().indexOf(first)) < blocks.bytes().length) {
            return;
        }
        storingBlocks += blocks.blocks();
        Runnable ended = () -> storingBlocks -= blocks.blocks();
        copyInherited(first, data, blocks, Reply.of(_ -> ended.run(), (_, _) -> ended.run()));
    }

    private static BitSet zeroRuns(Payload blocks) {
        BitSet zeros = new BitSet();
        ZeroBlocks.in(blocks.bytes()).forEach(run -> zeros.set((int) run.first(), (int) run.end()));
        return zeros;
    }

    private void copyInherited(long first, BitSet data, Payload blocks, Reply<Done> reply) {
        int count = blocks.blocks();
        locks.hold(
                first,
                first + count,
                held ->
                        volume.awaitCommits(
                                first,
                                count,
                                locked(
                                        held,
                                        _ -> {
                                            BitSet still = volume.inherited(first, count);
                                            still.and(data);
                                            write(first, still, blocks, reply);
                                        },
                                        reply)));
    }

    /** The least free space of any device that holds a required mirror. */
    long freeBytes() {
        return volume.freeBytes();
    }

    /** Like {@link #freeBytes()}, for the mirrors of one extent. */
    long freeBytes(int extent) {
        return volume.freeBytes(extent);
    }

    Layout layout() {
        return volume.layout();
    }

    /** Writes the selected blocks. A source without block status has zeros, which are trimmed. */
    private void write(long first, BitSet which, Payload blocks, Reply<Done> reply) {
        BitSet zeros = zeroRuns(blocks);
        zeros.and(which);
        which.andNot(zeros);
        List<BlockRange> written = runs(which);
        List<BlockRange> trimmed = runs(zeros);
        if (written.isEmpty() && trimmed.isEmpty()) {
            reply.done(Done.DONE);
            return;
        }
        Together<Done> all = new Together<>(written.size() + trimmed.size(), Done.DONE, reply);
        for (BlockRange run : written) {
            volume.write(
                    first + run.first(),
                    blocks.slice((int) run.first(), run.count()),
                    false,
                    all.part());
        }
        trimmed.forEach(
                run -> volume.zero(first + run.first(), run.count(), true, false, all.part()));
    }

    private static List<BlockRange> runs(BitSet blocks) {
        List<BlockRange> runs = new ArrayList<>();
        int from = blocks.nextSetBit(0);
        while (from >= 0) {
            int to = blocks.nextClearBit(from);
            runs.add(new BlockRange(from, to - from));
            from = blocks.nextSetBit(to);
        }
        return runs;
    }

    /**
     * Makes every acknowledged write durable. Call it only for a client's flush, because that flush
     * counts as having told a client about lost unflushed writes (P5).
     */
    public void flush(Reply<Done> reply) {
        volume.flush(reply);
    }

    /**
     * Flushes on the server's own behalf. Unlike a client's flush, this does not count as having
     * told a client about lost writes.
     */
    void flushInternal(Reply<Done> reply) {
        volume.flushExtents(reply);
    }

    /**
     * Replies once no earlier request can take effect after a later one (P3). Earlier changes on
     * this server are already ordered, or hold locks on their blocks (H21). So this method only has
     * to confirm that no newer coordinator was serving the volume when it was called.
     */
    public void settle(Reply<Done> reply) {
        volume.confirm(() -> reply.done(Done.DONE));
    }

    /**
     * Returns the block status of a range. The runs begin at the start of the range, but may not
     * reach its end.
     */
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        long first = offset >>> Blocks.SHIFT;
        long end = Blocks.covering(offset + length);
        if (locks.idle() && volume.blank(first, end - first)) {
            volume.confirm(() -> reply.done(List.of(new Allocation(length, Allocation.Kind.HOLE))));
        } else {
            BlockStatusScan.begin(this::runs, offset, length, reply);
        }
    }

    private void runs(long first, int count, Reply<BlockRuns> reply) {
        locks.read(first, first + count, () -> volume.runs(first, count, reply));
    }
}
