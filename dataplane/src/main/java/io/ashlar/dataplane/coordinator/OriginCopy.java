package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Copies what a clone inherits into its own mirrors, so that it stands alone. It goes through the
 * volume twice: how much there is to copy decides whether devices have room for it. On the volume's
 * loop.
 */
public final class OriginCopy {

    /** How much is looked through at once: holes cost next to nothing. */
    private static final int SCAN_BLOCKS = 64 * Blocks.PER_PAGE;

    private static final long SECOND = 1_000_000_000;

    /** What failed is tried again. */
    private static final long RETRY_DELAY = SECOND;

    /** Others may have made room; mirrors may have come back. */
    private static final long RECHECK_DELAY = 5 * SECOND;

    /** What cannot be read was perhaps repaired. */
    private static final long RESTART_DELAY = 60 * SECOND;

    /** So many times what is left to copy has to be free: others need room, too. */
    private static final int FREE_SPACE_FACTOR = 2;

    private final ByteAccess volume;
    private final long blocks;
    private final CopyBudget budget;
    private final LongSupplier clock;
    private final Runnable copied;

    /** Whether {@link #tick} is running; an answer within it does not enter it again. */
    private boolean running;

    /** Whether a request is unanswered; there is one at most. */
    private boolean inFlight;

    /** Nothing is asked for before then. */
    private long pausesUntil;

    /** Whether the first pass is over, which only counts. */
    private boolean counted;

    /** Whether this pass has skipped a page, so that all begins again. */
    private boolean unreadable;

    /** Blocks that were counted and are not copied yet. */
    private long left;

    /** The first block that this pass has not dealt with. */
    private long next;

    /** Inherited data in the range surveyed last, counted from its first block. */
    private BitSet found = new BitSet();

    /** The first block of that range. */
    private long foundFrom;

    /** The block behind it. */
    private long foundTo;

    /**
     * Begins at the first tick.
     *
     * @param sizeBytes of the volume
     * @param copied runs when all of it is on stable storage of the volume's own, and again every
     *     few seconds: it may count only later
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

    /** Goes on, as far as budget and room let it. */
    public void tick() {
        if (running) {
            return; // an answer came at once
        }
        running = true;
        try {
            while (!inFlight && clock.getAsLong() - pausesUntil >= 0 && proceed()) {}
        } finally {
            running = false;
        }
    }

    /** One step; false if it has to wait for the budget. */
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
            begin();
        } else if (unreadable) {
            counted = false;
            unreadable = false;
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

    /** Goes on after an answer; after a failure not at once, or behind what cannot be read. */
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
                unreadable = true;
                next = Math.min(blocks, (next / Blocks.PER_PAGE + 1) * Blocks.PER_PAGE);
            } else {
                pause(RETRY_DELAY);
            }
        }
    }
}
