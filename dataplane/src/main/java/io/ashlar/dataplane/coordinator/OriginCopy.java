package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.coordinator.FlattenPermit.Verdict;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.CompressionSample;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/**
 * Flattens a clone by copying the blocks that it inherits from its origin into its own mirrors. A
 * first pass counts the blocks, to ask for their space, unless that is reserved. A compressed clone
 * estimates it from a sample of them. A second pass copies them while the space is granted. Runs on
 * the volume's loop.
 */
public final class OriginCopy {

    /** The most blocks that are counted or copied after one block status query. */
    private static final int SCAN_BLOCKS = 64 * Blocks.PER_PAGE;

    private static final long SECOND = 1_000_000_000;

    /** The delay after a failed request. */
    private static final long RETRY_DELAY = SECOND;

    /** The interval at which the request for space is updated, and its verdict is read. */
    private static final long ASK_INTERVAL = SECOND / 10;

    /** The delay before completion is reported again. */
    private static final long RECHECK_DELAY = 5 * SECOND;

    /**
     * The delay before the copy starts again after it has skipped unreadable blocks, which may be
     * repaired meanwhile. A copy that waits for space counts again as often, because blocks that
     * clients overwrite need no copy.
     */
    private static final long RESTART_DELAY = 60 * SECOND;

    /**
     * If no leader grants space, free space must be this multiple of the bytes left to copy, to
     * leave some for other volumes.
     */
    private static final int FREE_SPACE_FACTOR = 2;

    private final ByteAccess volume;
    private final long blocks;
    private final CopyBudget budget;
    private final FlattenPermit permit;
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

    /** When the counting pass ended. */
    private long countedAt;

    /** The blocks of each extent that were counted and are not copied yet. */
    private final long[] leftIn;

    /** The sum of {@link #leftIn}. */
    private long left;

    private CompressionSample sample = new CompressionSample();

    private Verdict verdict = new Verdict.Waiting();

    /** The request for space is not updated before this time. */
    private long asksAt;

    private boolean stopped;

    /** The first block that this pass has not processed. */
    private long next;

    /** The inherited data blocks of the last scanned range, relative to its first block. */
    private BitSet found = new BitSet();

    /** The first block of the last scanned range. */
    private long foundFrom;

    /** The end of the last scanned range, exclusive. */
    private long foundTo;

    /**
     * Creates a copy that starts at the first tick, and asks for its space through a permit.
     *
     * @param sizeBytes the size of the volume
     * @param copied the action that reports completion to the metadata group. It runs once the copy
     *     is durable, and then every 5 s, because the group may not accept the report at first
     */
    public OriginCopy(
            ByteAccess volume,
            long sizeBytes,
            CopyBudget budget,
            FlattenPermit permit,
            LongSupplier clock,
            Runnable copied) {
        this.volume = volume;
        this.blocks = Blocks.covering(sizeBytes);
        this.budget = budget;
        this.clock = clock;
        this.copied = copied;
        this.permit = permit;
        this.leftIn = new long[volume.layout().indexOf(blocks - 1) + 1];
        this.pausesUntil = clock.getAsLong();
        this.asksAt = pausesUntil;
    }

    /** Ends the copy, and gives up its space. */
    public void stop() {
        stopped = true;
        permit.release();
    }

    /** Continues as far as the copy budget and free space allow. */
    public void tick() {
        if (running) {
            return; // called by a synchronous reply
        }
        running = true;
        try {
            while (!stopped && !inFlight && clock.getAsLong() - pausesUntil >= 0 && proceed()) {}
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
            return measureSample() || copyPage();
        }
        if (next < blocks && (counted || permit.needsCount())) {
            survey();
        } else if (!counted) {
            counted = true;
            countedAt = clock.getAsLong();
            unreadablePage = OptionalLong.empty();
            begin();
        } else if (unreadablePage.isPresent()) {
            permit.release();
            countAgain();
            pause(RESTART_DELAY);
        } else {
            permit.release();
            inFlight = true;
            volume.flushInternal(
                    new Next<>(_ -> {
                        pause(RECHECK_DELAY);
                        copied.run();
                    }));
        }
        return true;
    }

    private void countAgain() {
        counted = false;
        left = 0;
        Arrays.fill(leftIn, 0);
        sample = new CompressionSample();
        begin();
    }

    private void begin() {
        next = 0;
        foundFrom = 0;
        foundTo = 0;
    }

    private void survey() {
        inFlight = true;
        volume.findInherited(next, RunSource.limit(blocks - next), new Next<>(this::surveyed));
    }

    /** Skips the blocks before the first inherited data, and takes up to {@link #SCAN_BLOCKS}. */
    private void surveyed(BlockRuns status) {
        List<BlockRuns.Run> runs = status.only(PageImage.DATA);
        int skipped = runs.isEmpty() ? status.blocks() : runs.getFirst().first();
        int count = Math.min(SCAN_BLOCKS, status.blocks() - skipped);
        BitSet data = new BitSet();
        for (BlockRuns.Run run : runs) {
            data.set(Math.min(count, run.first() - skipped), Math.min(count, run.end() - skipped));
        }
        next += skipped;
        if (counted) {
            found = data;
            foundFrom = next;
            foundTo = next + count;
        } else {
            count(next, data, 1);
            data.stream().forEach(block -> sample.add(next + block, 1));
            next += count;
        }
    }

    /** Reads the next block of the sample, and returns whether there was one to read. */
    private boolean measureSample() {
        Optional<ToIntFunction<byte[]>> size = permit.storedSize();
        List<Long> wanted = size.isEmpty() ? List.of() : sample.unmeasured(1);
        if (wanted.isEmpty()) {
            return false;
        }
        long block = wanted.getFirst();
        Next<Integer> measured = new Next<>(bytes -> sample.measured(block, bytes));
        inFlight = true;
        volume.read(
                block << Blocks.SHIFT,
                Blocks.SIZE,
                new Reply<>() {
                    @Override
                    public void done(byte[] data) {
                        measured.done(size.orElseThrow().applyAsInt(data));
                    }

                    @Override
                    public void failed(ErrorCode code, String message) {
                        measured.done(Blocks.SIZE); // the copy reports or retries the block
                    }
                });
        return true;
    }

    /** Returns the space that the rest of the copy needs in each extent. */
    private List<Long> neededBytes() {
        boolean compressed = permit.storedSize().isPresent();
        Layout layout = volume.layout();
        List<Long> needed = new ArrayList<>();
        for (int i = 0; i < leftIn.length; i++) {
            long plain = Math.max(0, leftIn[i]) << Blocks.SHIFT;
            needed.add(
                    compressed
                            ? sample.storedBytes(
                                    plain, Math.max(next, layout.firstOf(i)), layout.firstOf(i + 1))
                            : plain);
        }
        return List.copyOf(needed);
    }

    private boolean copyPage() {
        long end = Math.min(foundTo, (next / Blocks.PER_PAGE + 1) * Blocks.PER_PAGE);
        BitSet data = found.get((int) (next - foundFrom), (int) (end - foundFrom));
        int count = data.cardinality();
        if (!hasSpace(count)) {
            if (permit.needsCount() && clock.getAsLong() - countedAt > RESTART_DELAY) {
                countAgain();
            }
            pause(ASK_INTERVAL);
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
                    count(next, data, -1);
                    next = end;
                }));
        return true;
    }

    /** Adds or subtracts a set of blocks, which is relative to {@code first}. */
    private void count(long first, BitSet data, int sign) {
        for (Layout.Piece piece : volume.layout().split(first, data.length(), SCAN_BLOCKS)) {
            int at = (int) piece.at();
            int change = sign * data.get(at, at + piece.range().count()).cardinality();
            leftIn[piece.extent()] += change;
            left += change;
        }
    }

    /** Whether this many blocks may be written at {@link #next}. */
    private boolean hasSpace(int count) {
        long now = clock.getAsLong();
        if (now - asksAt >= 0) {
            asksAt = now + ASK_INTERVAL;
            verdict = permit.ask(neededBytes());
        }
        // Read while waiting too, because the mirrors of an unused extent stop reporting it.
        long free = volume.freeBytes(volume.layout().indexOf(next));
        return switch (verdict) {
            case Verdict.Granted(long headroom) -> free - headroom >= (long) count << Blocks.SHIFT;
            case Verdict.Waiting() -> false;
            case Verdict.Unmanaged() ->
                    volume.freeBytes() / FREE_SPACE_FACTOR >= left << Blocks.SHIFT;
        };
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
