package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Answers a block status request with a series of queries to the mirrors. The first query is small,
 * and each further one covers a larger range, until the result has enough entries. An entry is a
 * run of consecutive blocks with the same status. A large, mostly empty volume thus needs few
 * queries, and a fragmented one needs no large queries. The result begins at the start of the
 * requested range, but may not reach its end. Runs on the volume's loop.
 */
final class BlockStatusScan implements Reply<byte[]> {

    /**
     * Answers one query with the status of each block, as a {@code PageImage} kind such as data or
     * hole.
     */
    interface Source {
        void survey(long first, int count, Reply<byte[]> reply);
    }

    private static final int FIRST_BLOCKS = 64 * Blocks.PER_PAGE;
    private static final int GROWTH = 4;

    /** The largest query covers 1 GiB. Its reply takes 256 KiB in memory, and less on the wire. */
    static final int MAX_BLOCKS = 1024 * Blocks.PER_PAGE;

    /** The most queries per request. Together they cover at least 62 GiB. */
    static final int MAX_QUERIES = 64;

    /** The scan stops once it has found this many runs. */
    static final int ENOUGH_RUNS = 256;

    private final Source source;
    private final Reply<List<Allocation>> reply;
    private final List<Allocation> runs = new ArrayList<>();
    private final long end;
    private long next;
    private int most;
    private int queries;

    private BlockStatusScan(
            Source source, int most, long offset, long length, Reply<List<Allocation>> reply) {
        this.source = source;
        this.most = most;
        this.reply = reply;
        this.next = offset;
        this.end = offset + length;
    }

    /** Starts a scan. Offset and length are in bytes, and the length is at least 1. */
    static void begin(Source source, long offset, long length, Reply<List<Allocation>> reply) {
        new BlockStatusScan(source, FIRST_BLOCKS, offset, length, reply).ask();
    }

    /**
     * Starts a scan whose first query already has the largest size, for results that are expected
     * to have few runs.
     */
    static void beginWide(Source source, long offset, long length, Reply<List<Allocation>> reply) {
        new BlockStatusScan(source, MAX_BLOCKS, offset, length, reply).ask();
    }

    private void ask() {
        queries++;
        long first = next >>> Blocks.SHIFT;
        source.survey(first, (int) Math.min(most, Blocks.covering(end) - first), this);
    }

    @Override
    public void done(byte[] kinds) {
        for (int from = 0; from < kinds.length; ) {
            // Compares each block with the next one, vectorized.
            int same =
                    Arrays.mismatch(kinds, from, kinds.length - 1, kinds, from + 1, kinds.length);
            int run = same < 0 ? kinds.length - from : same + 1;
            add(kind(kinds[from]), run);
            from += run;
        }
        if (next == end || runs.size() >= ENOUGH_RUNS || queries == MAX_QUERIES) {
            reply.done(runs);
        } else {
            most = Math.min(MAX_BLOCKS, most * GROWTH);
            ask();
        }
    }

    private void add(Allocation.Kind kind, int blocks) {
        long to = Math.min(end, ((next >>> Blocks.SHIFT) + blocks) << Blocks.SHIFT);
        long bytes = to - next;
        next = to;
        if (!runs.isEmpty() && runs.getLast().kind() == kind) {
            bytes += runs.removeLast().length();
        }
        runs.add(new Allocation(bytes, kind));
    }

    private static Allocation.Kind kind(byte kind) {
        return switch (kind) {
            case PageImage.DATA -> Allocation.Kind.DATA;
            case PageImage.ZERO -> Allocation.Kind.ZERO;
            default -> Allocation.Kind.HOLE;
        };
    }

    /** Returns the runs found so far, if any, because a partial result is valid. */
    @Override
    public void failed(ErrorCode code, String message) {
        if (runs.isEmpty()) {
            reply.failed(code, message);
        } else {
            reply.done(runs);
        }
    }
}
