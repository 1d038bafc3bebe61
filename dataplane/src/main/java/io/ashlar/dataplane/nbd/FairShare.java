package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.nbd.protocol.Command;
import io.ashlar.dataplane.nbd.protocol.RequestHeader;

/**
 * Keeps one volume from filling the link and device queues that it shares with other volumes. While
 * two or more volumes on this server are busy, each of them has the same small limit on reads and
 * writes in flight, and further requests wait in their connections. A volume that is the only busy
 * one has no limit.
 *
 * <p>There is one instance for each connection, confined to its loop. A connection may always have
 * one request in flight, so it never has to wait for another connection's requests to complete.
 */
final class FairShare {

    /**
     * The bytes that a volume may have in flight while other volumes are busy. This is the
     * bandwidth-delay product of 10 Gbit/s and a round trip of 0.4 ms.
     */
    private static final long SHARE_BYTES = 512 << 10;

    /**
     * Every read or write counts as at least this many bytes, which limits a volume's share to 32
     * requests.
     */
    private static final long MIN_WEIGHT_BYTES = 16 << 10;

    private final VolumeActivity.Volume volume;
    private final Runnable wake;
    private long own;
    private boolean refused;

    /**
     * Creates a share. {@code wake} runs, possibly spuriously, when a refused request may be
     * retried.
     */
    FairShare(VolumeActivity.Volume volume, Runnable wake) {
        this.volume = volume;
        this.wake = wake;
    }

    /** Returns whether a request may start. If not, the connection is woken later. */
    boolean admits(RequestHeader request) {
        refused = own > 0 && weight(request) > 0 && volume.exceeds(SHARE_BYTES);
        return !refused;
    }

    /** Records that a request was submitted to the volume. */
    void begun(RequestHeader request, long nowNanos) {
        count(weight(request));
        volume.markBusy(nowNanos);
    }

    /** Records that a request has completed. */
    void ended(RequestHeader request) {
        count(-weight(request));
        if (refused) {
            wake.run();
        }
    }

    /** Releases the share of a closed connection. {@link #ended} must not be called afterwards. */
    void close() {
        count(-own);
        volume.leave();
    }

    private void count(long bytes) {
        own += bytes;
        volume.count(bytes);
    }

    private static long weight(RequestHeader request) {
        boolean data = request.is(Command.READ) || request.is(Command.WRITE);
        return data ? Math.max(MIN_WEIGHT_BYTES, request.length()) : 0;
    }
}
