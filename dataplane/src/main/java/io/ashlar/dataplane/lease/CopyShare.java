package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.coordinator.ListPermits;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Divides this server's bandwidth for resyncs and clone copies among the volumes that are copying.
 * The server's bandwidth is its share of a cluster-wide budget, and no volume gets more than the
 * per-volume limit. Thread-safe; volumes read and update it on their timer ticks, not for every
 * copy.
 */
public final class CopyShare {

    private static final long MIN_RATE = 64 << 10;

    /**
     * The number of consecutive heartbeat answers that must offer a larger share before it is used.
     * By then, the other servers have learned of their smaller shares.
     */
    private static final int CONFIRMATIONS = 3;

    /** The number of heartbeats for which a server keeps its share after its last copy. */
    private static final int LINGER_HEARTBEATS = 12;

    private final long perVolume;
    private final AtomicLong share = new AtomicLong();
    private final AtomicInteger copying = new AtomicInteger();
    private final AtomicInteger resyncs = new AtomicInteger();
    private final FlattenRequests flattens = new FlattenRequests();
    private final ListPermits permits;

    /** The most recent offers, oldest first. */
    private final ArrayDeque<Long> offers = new ArrayDeque<>();

    private int idleHeartbeats = LINGER_HEARTBEATS;

    /**
     * Creates a share that has no server limit yet.
     *
     * @param perVolume the bytes per second that one volume may copy
     */
    public CopyShare(long perVolume) {
        this(perVolume, new ListPermits());
    }

    /** Creates a share whose resyncs use these permits. */
    public CopyShare(long perVolume, ListPermits permits) {
        this.perVolume = perVolume;
        this.permits = permits;
    }

    /** Returns the requests for space of this server's flattens. */
    public FlattenRequests flattens() {
        return flattens;
    }

    /** Returns the permits for the memory of this server's resyncs. */
    public ListPermits permits() {
        return permits;
    }

    /** Sets this server's share in bytes per second; 0 for no limit. */
    public void share(long bytesPerSecond) {
        share.set(bytesPerSecond);
    }

    /**
     * Takes the share from a heartbeat answer, in bytes per second or 0 for no limit. A smaller
     * share applies at once, and a larger one after a delay, so that the cluster stays within its
     * budget while shares change.
     */
    public synchronized void offered(long bytesPerSecond) {
        offers.addLast(bytesPerSecond);
        if (offers.size() > CONFIRMATIONS) {
            offers.removeFirst();
        }
        share(offers.stream().filter(offer -> offer != 0).min(Long::compare).orElse(0L));
    }

    /**
     * Returns whether the next heartbeat should ask for a share. Call it once for each heartbeat.
     */
    public synchronized boolean pollDemand() {
        idleHeartbeats = copying.get() > 0 ? 0 : Math.min(idleHeartbeats + 1, LINGER_HEARTBEATS);
        return idleHeartbeats < LINGER_HEARTBEATS;
    }

    /** Counts a volume that starts or stops copying. */
    void copying(boolean begins) {
        copying.addAndGet(begins ? 1 : -1);
    }

    /** Adds to the number of running resyncs, and returns the new total. */
    int resyncs(int more) {
        return resyncs.addAndGet(more);
    }

    /** The bytes per second that one volume may copy now. */
    long forOneVolume() {
        long all = share.get();
        return all == 0
                ? perVolume
                : Math.min(perVolume, Math.max(MIN_RATE, all / Math.max(1, copying.get())));
    }
}
