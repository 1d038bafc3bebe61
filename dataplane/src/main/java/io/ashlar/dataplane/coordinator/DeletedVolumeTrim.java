package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.Together;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.LongSupplier;

/**
 * Trims all data of a deleted volume whose snapshots are kept for clones. That frees the blocks
 * that were written after those snapshots. Ranges without data are skipped, because a trim takes
 * space in the block map. Runs on the volume's loop.
 */
public final class DeletedVolumeTrim {

    private static final long RETRY_DELAY = Duration.ofSeconds(1).toNanos();

    private final VolumeCoordinator volume;
    private final long blocks;
    private final LongSupplier clock;
    private final Runnable trimmed;

    /** The first block that is not trimmed yet. */
    private long next;

    private long pausesUntil;
    private boolean inFlight;
    private boolean finished;

    /**
     * Creates a trim that starts at the first tick.
     *
     * @param trimmed runs once, when the trim is durable
     */
    public DeletedVolumeTrim(
            VolumeCoordinator volume, long sizeBytes, LongSupplier clock, Runnable trimmed) {
        this.volume = volume;
        this.blocks = Blocks.covering(sizeBytes);
        this.clock = clock;
        this.trimmed = trimmed;
        this.pausesUntil = clock.getAsLong();
    }

    /** Whether work is left. */
    public boolean busy() {
        return !finished;
    }

    /** Trims the next range that one block status query covers, unless a request is in flight. */
    public void tick() {
        if (finished || inFlight || clock.getAsLong() - pausesUntil < 0) {
            return;
        }
        inFlight = true;
        if (next == blocks) {
            volume.flushExtents(step(this::finish));
            return;
        }
        volume.runs(next, RunSource.limit(blocks - next), Reply.then(this::trim, step(() -> {})));
    }

    private void finish() {
        finished = true;
        trimmed.run();
    }

    /** Trims each page that has data. */
    private void trim(BlockRuns status) {
        Reply<Done> reply = step(() -> next += status.blocks());
        BitSet pages = new BitSet();
        for (BlockRuns.Run run : status.only(PageImage.DATA)) {
            pages.set(run.first() / Blocks.PER_PAGE, Math.ceilDiv(run.end(), Blocks.PER_PAGE));
        }
        long first = next;
        Together<Done> all = new Together<>(pages.cardinality() + 1, Done.DONE, reply);
        pages.stream()
                .forEach(page -> {
                    int from = page * Blocks.PER_PAGE;
                    volume.zero(
                            first + from,
                            Math.min(Blocks.PER_PAGE, status.blocks() - from),
                            true,
                            false,
                            all.part());
                });
        all.<Done>part().done(Done.DONE); // there may be no page
    }

    /** Returns the reply that ends a step. A step that fails is repeated after a delay. */
    private Reply<Done> step(Runnable succeeded) {
        return new Reply<>() {
            @Override
            public void done(Done result) {
                inFlight = false;
                succeeded.run();
            }

            @Override
            public void failed(ErrorCode code, String message) {
                inFlight = false;
                pausesUntil = clock.getAsLong() + RETRY_DELAY;
            }
        };
    }
}
