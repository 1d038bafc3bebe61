package io.ashlar.dataplane.server.device;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the scrub results of one device, and adds them to the server-wide meters. Thread-safe. */
public final class ScrubMetrics {

    private final Meter bytes;
    private final Meter badBlocks;
    private final Meter rounds;
    private final AtomicLong badHere = new AtomicLong();
    private volatile long ended;

    public ScrubMetrics(MetricRegistry registry) {
        bytes = registry.meter("scrub.bytes");
        badBlocks = registry.meter("scrub.blocks.bad");
        rounds = registry.meter("scrub.rounds");
    }

    public void read(long more) {
        bytes.mark(more);
    }

    void bad(int blocks) {
        badBlocks.mark(blocks);
        badHere.addAndGet(blocks);
    }

    /** Records the end of a round. */
    void round(long nowMillis) {
        rounds.mark();
        ended = nowMillis;
    }

    /** Restores the end time of the last round before this process started; 0 if there was none. */
    void lastRound(long endedMillis) {
        ended = endedMillis;
    }

    public double ageSeconds(long nowMillis) {
        long last = ended;
        return last == 0 ? Double.NaN : (nowMillis - last) / 1e3;
    }

    public long badBlocks() {
        return badHere.get();
    }
}
