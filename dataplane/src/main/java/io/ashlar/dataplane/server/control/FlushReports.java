package io.ashlar.dataplane.server.control;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.Holder;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the metadata group how far the write history of each extent has been flushed, for the
 * extents that this server coordinates. The group uses this to detect mirrors that were restored to
 * an older state. Reports are sent in the background, so no client waits for one (protocol.md,
 * guarantee P9). Only the newest report for each extent is kept, and one request is in flight at a
 * time. Thread-safe; {@link #send} runs on one thread.
 */
public final class FlushReports {
    /**
     * The minimum time between two reports. The first flush after a longer pause is reported
     * immediately.
     */
    public static final Duration INTERVAL = Duration.ofSeconds(2);

    /** The backoff after a refusal. */
    private static final Duration AFTER_REFUSAL = Duration.ofSeconds(30);

    /** How many reports of idle extents may follow each other without the interval. */
    private static final int IDLE_BURST = 16;

    private static final Logger LOG = LoggerFactory.getLogger(FlushReports.class);

    private final MetadataClient client;
    private final LongSupplier clock;
    private final Function<List<ExtentFlush>, Command> command;
    private final int burst;

    /**
     * The positions still to report, oldest first, so that every extent gets its turn. Guarded by
     * this.
     */
    private final SequencedMap<ExtentId, ExtentFlush> pending = new LinkedHashMap<>();

    private volatile Runnable wake = () -> {};
    private long notBefore;

    /**
     * Creates an empty queue.
     *
     * @param clock a monotonic clock, in nanoseconds
     */
    FlushReports(MetadataClient client, LongSupplier clock) {
        this(client, clock, Command.RecordFlushes::new, 1);
    }

    private FlushReports(
            MetadataClient client,
            LongSupplier clock,
            Function<List<ExtentFlush>, Command> command,
            int burst) {
        this.command = command;
        this.burst = burst;
        this.client = client;
        this.clock = clock;
        this.notBefore = clock.getAsLong() - burstNanos();
    }

    /** Creates a queue for the flushes after which an extent has stayed idle. */
    static FlushReports ofIdleExtents(MetadataClient client, LongSupplier clock, Holder self) {
        return new FlushReports(
                client, clock, batch -> new Command.RecordIdleExtents(self, batch), IDLE_BURST);
    }

    private long burstNanos() {
        return (burst - 1) * INTERVAL.toNanos();
    }

    public void add(ExtentFlush flush) {
        boolean first;
        synchronized (this) {
            first = pending.isEmpty();
            pending.put(flush.extent(), flush);
        }
        if (first) {
            wake.run();
        }
    }

    /** Sends one batch, if it is due. After a failure the batch stays pending. */
    public void send() {
        if (clock.getAsLong() - notBefore < 0) {
            return;
        }
        List<ExtentFlush> batch;
        synchronized (this) {
            batch = pending.values().stream().limit(ExtentFlush.MAX_PER_REPORT).toList();
        }
        if (batch.isEmpty()) {
            return;
        }
        long now = clock.getAsLong();
        notBefore = now - Math.min(now - notBefore, burstNanos()) + INTERVAL.toNanos();
        if (client.submit(command.apply(batch)) instanceof Answer.Rejected rejected) {
            LOG.debug("flushed positions were not recorded: {}", rejected.message());
            if (rejected.code() != ErrorCode.UNAVAILABLE) {
                notBefore = clock.getAsLong() + AFTER_REFUSAL.toNanos();
            }
            return;
        }
        batch.forEach(this::recorded);
    }

    /**
     * Removes a reported position from the queue. If the extent was flushed again in the meantime,
     * its newer position moves to the end of the queue.
     */
    private synchronized void recorded(ExtentFlush sent) {
        ExtentFlush newest = pending.remove(sent.extent());
        if (newest != null && !newest.equals(sent)) {
            pending.put(newest.extent(), newest);
        }
    }

    /**
     * Returns the time until {@link #send} has work. Runs {@code onFlush} if work arrives sooner.
     */
    public synchronized Duration pause(Runnable onFlush) {
        wake = onFlush;
        return pending.isEmpty()
                ? PeriodicTasks.IDLE_INTERVAL
                : Duration.ofNanos(Math.max(0, notBefore - clock.getAsLong()));
    }
}
