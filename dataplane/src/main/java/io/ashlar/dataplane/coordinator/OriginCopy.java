package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.BitSet;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Flattens a clone by copying the blocks that it inherits from its origin snapshot into its own
 * mirrors. A first pass counts the blocks, to check that the devices have enough free space. A
 * second pass copies them. Runs on the volume's loop.
 */
public final class OriginCopy {

    /**
     * The number of blocks per block status query. It can be large, because scanning holes costs
     * almost nothing.
     */
    private static final int SCAN_BLOCKS = 64 * Blocks.PER_PAGE;

    private static final long SECOND = 1_000_000_000;

    /** The delay after a failed request. */
    private static final long RETRY_DELAY = SECOND;

    /** The delay before free space is checked again, or completion is reported again. */
    private static final long RECHECK_DELAY = 5 * SECOND;

    /**
     * The delay before the copy starts again after it has skipped unreadable blocks, which may be
     * repaired meanwhile.
     */
    private static final long RESTART_DELAY = 60 * SECOND;

    /**
     * Free space must be this multiple of the bytes left to copy, to leave some for other volumes.
     */
    private static final int FREE_SPACE_FACTOR = 2;

    private final ByteAccess volume;
    private final long blocks;
    private final CopyBudget budget;
    private final LongSupplier clock;
    private final Runnable copied;

    /** Whether {@link #tick} is running. Prevents a synchronous reply from re-entering it. */
    private boolean running;

    /** Whether a request is in flight. There is at most one. */
    private boolean inFlight;

    /** No request is issued before this time. */
    private long pausesUntil;

    /** Whether the counting pass is complete. */
    private boolean counted;

    /**
     * The first unreadable page that the latest copying pass has skipped. If there is one, both
     * passes are repeated.
     */
    private OptionalLong unreadablePage = OptionalLong.empty();

    /** Blocks that were counted and are not copied yet. */
    private long left;

    /** The first block that this pass has not processed. */
    private long next;

    /** The inherited data blocks of the last scanned range, relative to its first block. */
    private BitSet found = new BitSet();

    /** The first block of the last scanned range. */
    private long foundFrom;

    /** The end of the last scanned range, exclusive. */
    private long foundTo;

    /**
     * Creates a copy that starts at the first tick.
     *
     * @param sizeBytes the size of the volume
     * @param copied the action that reports completion to the metadata group. It runs once the copy
     *     is durable, and then every 5 s, because the group may not accept the report at first
     */
    public OriginCopy(
            ByteAccess volume,
            long sizeBytes,
            CopyBudget budget,
            LongSupplier clock,
            Runnable copied) {
        this.volume = volume;
        this.blocks = Blocks.covering(sizeBytes);
        this.budget = budget;
        this.clock = clock;
        this.copied = copied;
        this.pausesUntil = clock.getAsLong();
    }

    /** Continues as far as the copy budget and free space allow. */
    public void tick() {
        if (running) {
            return; // called by a synchronous reply
        }
        running = true;
        try {
            while (!inFlight && clock.getAsLong() - pausesUntil >= 0 && proceed()) {}
        } finally {
            running = false;
        }
    }

    /** Returns the number of blocks left to copy; 0 while they are being counted. */
    public long blocksToCopy() {
        return counted && next < blocks ? Math.max(0, left) : 0;
    }

    /** Returns the number of the first page that could not be read, until the copy retries it. */
    public OptionalLong unreadablePage() {
        return unreadablePage;
    }

    /** Takes one step. Returns false if the copy budget is used up. */
    private boolean proceed() {
        if (next < foundTo) {
            int at = found.nextSetBit((int) (next - foundFrom));
            next = at < 0 ? foundTo : foundFrom + at;
        }
        if (next < foundTo) {
            return copyPage();
        }
        if (next < blocks) {
            survey();
        } else if (!counted) {
            counted = true;
            unreadablePage = OptionalLong.empty();
            begin();
        } else if (unreadablePage.isPresent()) {
            counted = false;
            left = 0;
            begin();
            pause(RESTART_DELAY);
        } else {
            inFlight = true;
            volume.flushInternal(
                    new Next<>(_ -> {
                        pause(RECHECK_DELAY);
                        copied.run();
                    }));
        }
        return true;
    }

    private void begin() {
        next = 0;
        foundFrom = 0;
        foundTo = 0;
    }

    private void survey() {
        int count = (int) Math.min(SCAN_BLOCKS, blocks - next);
        inFlight = true;
        volume.findInherited(
                next,
                count,
                new Next<>(data -> {
                    if (counted) {
                        found = data;
                        foundFrom = next;
                        foundTo = next + count;
                    } else {
                        left += data.cardinality();
                        next += count;
                    }
                }));
    }

    private boolean copyPage() {
        long end = Math.min(foundTo, (next / Blocks.PER_PAGE + 1) * Blocks.PER_PAGE);
        BitSet data = found.get((int) (next - foundFrom), (int) (end - foundFrom));
        int count = data.cardinality();
        if (volume.freeBytes() / FREE_SPACE_FACTOR < left << Blocks.SHIFT) {
            pause(RECHECK_DELAY);
            return true;
        }
        if (!budget.take((long) count << Blocks.SHIFT, clock.getAsLong())) {
            return false;
        }
        inFlight = true;
        volume.copyInherited(
                next,
                (int) (end - next),
                data,
                new Next<Done>(_ -> {
                    next = end;
                    left -= count;
                }));
        return true;
    }

    private void pause(long nanos) {
        pausesUntil = clock.getAsLong() + nanos;
    }

    /**
     * Continues the copy when a request is answered. If a page is unreadable, the page is skipped;
     * after any other failure, the request is retried after a delay.
     */
    private final class Next<T> implements Reply<T> {

        private final Consumer<T> action;

        Next(Consumer<T> action) {
            this.action = action;
        }

        @Override
        public void done(T result) {
            inFlight = false;
            action.accept(result);
            tick();
        }

        @Override
        public void failed(ErrorCode code, String message) {
            inFlight = false;
            if (code == ErrorCode.CORRUPT && counted && next < blocks) {
                if (unreadablePage.isEmpty()) {
                    unreadablePage = OptionalLong.of(next / Blocks.PER_PAGE);
                }
                next = Math.min(blocks, (next / Blocks.PER_PAGE + 1) * Blocks.PER_PAGE);
            } else {
                pause(RETRY_DELAY);
            }
        }
    }
}
