package io.ashlar.ops.source;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.block.Payload;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceProgress.Sample;
import io.ashlar.metadata.model.SourceRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Derives a source's progress and its failure from the requests that its runner serves. It does no
 * I/O. Thread-safe.
 */
public final class SourceActivity {

    /** The source counts as failing if none of its requests in flight ends for this long. */
    private static final Duration SILENCE = Duration.ofSeconds(30);

    /**
     * A failure of reads is over after a connection has lasted this long with nothing in flight.
     */
    private static final Duration QUIET = Duration.ofSeconds(5);

    private final SourceRow row;
    private final long extentBytes;
    private final LongSupplier clock;
    private final List<Sample> samples;
    private final long[] fetched;
    private boolean connected;
    private String failure = "";

    /** Whether the failure lasts until data is read, because opening the source may succeed. */
    private boolean readsFail;

    private int extent;
    private long position;
    private long copiedSinceSample;
    private int inFlight;
    private long activeAt;

    /** Continues from the progress in the row. */
    public SourceActivity(SourceRow row, long extentBytes, LongSupplier clock) {
        this.row = row;
        this.extentBytes = extentBytes;
        this.clock = clock;
        SourceProgress before = row.progress();
        this.samples = new ArrayList<>(before.samples());
        this.fetched =
                Arrays.copyOf(
                        before.fetchedBytes().stream().mapToLong(Long::longValue).toArray(),
                        row.dataBytes().size());
        this.extent = before.extent();
        this.position = before.position();
    }

    /** Records that the source is open, and the coordinator connected. */
    public synchronized void connected() {
        connected = true;
        activeAt = clock.getAsLong();
        failure = readsFail ? failure : "";
    }

    /** Records why the source cannot be opened, or the coordinator not be reached. */
    public synchronized void failed(String reason) {
        connected = false;
        failure = reason;
    }

    /** Records that a request has failed for another reason than damage. */
    public synchronized void readFailed() {
        readsFail = true;
    }

    /** Records a request to the source, or its opening. {@link #ended} must follow. */
    public synchronized void began() {
        if (inFlight++ == 0) {
            activeAt = clock.getAsLong();
        }
    }

    /** Records the end of a request. */
    public synchronized void ended() {
        inFlight--;
        activeAt = clock.getAsLong();
    }

    /**
     * Records a client's read. Its blocks do not count as copied, because they may be fetched
     * twice, or not be stored.
     */
    public synchronized void read() {
        if (connected) {
            recovered();
        }
    }

    /** Records blocks of the background copy. */
    public synchronized void copied(long first, Payload blocks) {
        read();
        long offset = first << Blocks.SHIFT;
        copiedSinceSample += count(offset, blocks);
        position = Math.max(position, offset + blocks.bytes().length);
        extent = Math.max(extent, (int) (offset / extentBytes));
        if (row.source().kind() == RewriteSource.Kind.IMPORT
                && samples.size() < SourceProgress.MAX_SAMPLES
                && copiedSinceSample > row.totalBytes() / SourceSamples.HALF) {
            copiedSinceSample = 0;
            samples.add(SourceSamples.of(first, blocks, row.id()));
        }
    }

    /** Records that the volume has all its data, also what it has stored for clients' reads. */
    public synchronized void copyEnded() {
        extent = fetched.length;
    }

    /** Counts and returns the bytes of data, unless the copy has passed them before. */
    private long count(long offset, Payload blocks) {
        int index = (int) (offset / extentBytes);
        if (offset < position || index >= fetched.length) {
            return 0;
        }
        long data =
                IntStream.of(blocks.checksums()).filter(sum -> sum != Checksum.ZERO_BLOCK).count()
                        << Blocks.SHIFT;
        fetched[index] += data;
        return data;
    }

    private void recovered() {
        failure = "";
        readsFail = false;
    }

    /** Returns what to report now. */
    public synchronized SourceProgress progress() {
        long idle = clock.getAsLong() - activeAt;
        if (connected && inFlight == 0 && idle > QUIET.toNanos()) {
            recovered();
        } else if (inFlight > 0 && idle > SILENCE.toNanos()) {
            failure = "the source has not answered for %d s".formatted(SILENCE.toSeconds());
        }
        return new SourceProgress(
                connected,
                failure,
                extent,
                LongStream.of(fetched).boxed().toList(),
                position,
                samples);
    }
}
