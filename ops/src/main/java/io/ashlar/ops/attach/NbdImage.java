package io.ashlar.ops.attach;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.source.SourceReply;
import io.ashlar.ops.source.SourceImage;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Reads any server's NBD export over one connection, because {@code qemu-nbd} accepts only one by
 * default. It sends no change. Once the connection has failed, all reads fail. Thread-safe.
 */
public final class NbdImage implements SourceImage {

    /** A client's read is widened to the usual cluster size of a qcow2 image, 64 KiB. */
    private static final int ALIGNMENT_BLOCKS = 16;

    private static final int PAGES_AHEAD = 4;
    private static final int STATE_ZERO = 2;

    private final BulkConnection connection;

    /** The pages that are being read ahead, by their first block. */
    private final NavigableMap<Long, CompletableFuture<Payload>> ahead = new TreeMap<>();

    private long nextInOrder = -1;

    private NbdImage(BulkConnection connection) {
        this.connection = connection;
    }

    /**
     * Connects to an export.
     *
     * @throws StorageException {@code UNAVAILABLE} with the cause
     */
    public static NbdImage open(NbdAddress address) {
        return new NbdImage(OutsideConnector.connect(address, BulkExport.TIMEOUT));
    }

    @Override
    public long bytes() {
        return connection.bytes();
    }

    @Override
    public Range read(long first, int count) {
        long from = first - first % ALIGNMENT_BLOCKS;
        long to = Math.ceilDiv(first + count, ALIGNMENT_BLOCKS) * ALIGNMENT_BLOCKS;
        try {
            return new Range(from, fetch(from, (int) (to - from)));
        } catch (StorageException e) {
            if (e.code() != ErrorCode.CORRUPT || to - from == count) {
                throw e;
            }
            return new Range(first, fetch(first, count));
        }
    }

    @Override
    public Payload readInOrder(long first, int count) {
        long page = first - first % Blocks.PER_PAGE;
        Optional<CompletableFuture<Payload>> early =
                readAhead(page).filter(_ -> first + count <= page + Blocks.PER_PAGE);
        return early.map(read -> read.thenApply(Optional::of).exceptionally(_ -> Optional.empty()))
                .flatMap(CompletableFuture::join)
                .map(blocks -> blocks.slice((int) (first - page), count))
                .orElseGet(() -> fetch(first, count));
    }

    /**
     * Returns the page if it was read ahead. Only consecutive pages are, because others may be
     * holes.
     */
    private synchronized Optional<CompletableFuture<Payload>> readAhead(long page) {
        ahead.keySet()
                .removeIf(first -> first < page || first > page + PAGES_AHEAD * Blocks.PER_PAGE);
        for (int i = 1; page == nextInOrder && i <= PAGES_AHEAD; i++) {
            ahead.computeIfAbsent(
                    page + (long) i * Blocks.PER_PAGE,
                    first ->
                            CompletableFuture.supplyAsync(
                                    () -> fetch(first, Blocks.PER_PAGE),
                                    Thread::startVirtualThread));
        }
        nextInOrder = page + Blocks.PER_PAGE;
        return Optional.ofNullable(ahead.remove(page));
    }

    private Payload fetch(long first, int count) {
        long offset = first << Blocks.SHIFT;
        int length = Math.clamp(bytes() - offset, 0, count << Blocks.SHIFT);
        byte[] data =
                length == 0 ? new byte[0] : errorsAsDamage(() -> connection.read(offset, length));
        return Payload.of(
                data.length == count << Blocks.SHIFT
                        ? data
                        : Arrays.copyOf(data, count << Blocks.SHIFT));
    }

    private static <T> T errorsAsDamage(Supplier<T> request) {
        try {
            return request.get();
        } catch (StorageException e) {
            throw e.code() == ErrorCode.IO
                    ? new StorageException(ErrorCode.CORRUPT, String.valueOf(e.getMessage()), e)
                    : e;
        }
    }

    /** A block is a hole only if the server says that all of it reads as zeros. */
    @Override
    public BlockRuns status(long first, int count) {
        long offset = first << Blocks.SHIFT;
        long length = Math.min(bytes() - offset, Math.min((long) count << Blocks.SHIFT, 1L << 30));
        if (length <= 0) {
            return BlockRuns.of(PageImage.HOLE, count);
        }
        if (!connection.hasContexts()) {
            return BlockRuns.of(PageImage.DATA, (int) Blocks.covering(length));
        }
        BlockRuns.Builder blocks = new BlockRuns.Builder();
        long end = 0;
        for (BulkClient.Run run :
                errorsAsDamage(() -> connection.status(offset, length)).getFirst().stream()
                        .limit(SourceReply.MAX_RUNS)
                        .toList()) {
            end = Math.min(length, end + run.length());
            if ((run.flags() & STATE_ZERO) == 0) {
                blocks.add(PageImage.DATA, (int) Blocks.covering(end) - blocks.blocks());
            } else {
                long whole = offset + end == bytes() ? Blocks.covering(end) : end >> Blocks.SHIFT;
                blocks.add(PageImage.HOLE, (int) whole - blocks.blocks());
            }
        }
        return blocks.blocks() == 0 ? BlockRuns.of(PageImage.DATA, 1) : blocks.build();
    }

    @Override
    public void close() {
        connection.close();
    }
}
