package io.ashlar.dataplane.store.log.state;

import io.ashlar.dataplane.store.file.ByteSource;
import java.time.Duration;

/**
 * Measures how long a device's reads, or its syncs, block on the disk. Reads on the fast path that
 * hit the page cache are not measured, and neither is the time in the store's own queues.
 * Thread-safe.
 */
public final class DiskLatency {

    /**
     * Longer transfers count as one request for each of this many bytes, so that busy and idle
     * disks are comparable.
     */
    private static final long REQUEST_BYTES = 1 << 20;

    /** Longer than the interval of probes. */
    private static final long ONLY_PROBES_NANOS = Duration.ofSeconds(5).toNanos();

    /** A number of requests and their mean latency; 0 without requests. */
    public record Sample(long requests, long meanMicros) {}

    private long requests;
    private long nanos;
    private long onlyProbesUntil = System.nanoTime();

    /** Records a transfer that began at {@code startNanos} and has just ended. */
    public void ended(long bytes, long startNanos) {
        batchEnded(Math.max(1, Math.ceilDiv(bytes, REQUEST_BYTES)), startNanos);
    }

    /**
     * Records requests that began together at {@code startNanos} and have all ended. They share the
     * time, because a hard disk serves them one after another.
     */
    public void batchEnded(long count, long startNanos) {
        long now = System.nanoTime();
        synchronized (this) {
            if (now - onlyProbesUntil >= 0) {
                requests += count;
                nanos += now - startNanos;
            }
        }
    }

    /**
     * Records a probe. While probes continue, nothing else is recorded, because the many requests
     * that a long transfer counts as would hide a delay of each call.
     */
    public synchronized void probeEnded(long startNanos) {
        long now = System.nanoTime();
        requests++;
        nanos += now - startNanos;
        onlyProbesUntil = now + ONLY_PROBES_NANOS;
    }

    /** Returns a source that measures each read of {@code source}. */
    public ByteSource measuring(ByteSource source) {
        return (target, at) -> {
            long start = System.nanoTime();
            int bytes = source.read(target, at);
            ended(bytes, start);
            return bytes;
        };
    }

    /** Returns the requests since the previous call. */
    public synchronized Sample take() {
        Sample sample = new Sample(requests, requests == 0 ? 0 : nanos / requests / 1000);
        requests = 0;
        nanos = 0;
        return sample;
    }
}
