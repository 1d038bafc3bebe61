package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.nbd.protocol.Command;
import io.ashlar.dataplane.nbd.protocol.RequestHeader;

/**
 * Keeps a volume from filling the queues of links and devices, in which its neighbours wait, too.
 * While another volume of this server is busy, each has the same small amount of reads and writes
 * under way; the rest waits in its connections. Alone, a volume has no such bound.
 *
 * <p>One for each connection, confined to its loop. A connection may always have one request under
 * way, so it waits for no answer but its own.
 */
final class FairShare {

    /** What a network of 10 Gbit/s holds in a round trip of 0.4 ms. */
    private static final long SHARE_BYTES = 512 << 10;

    /** A short request counts as so long: a share is 32 of them. */
    private static final long MIN_WEIGHT_BYTES = 16 << 10;

    private final VolumeActivity.Volume volume;
    private final Runnable wake;
    private long own;
    private boolean refused;

    /** {@code wake} is run, perhaps in vain, when a refused request may be asked for again. */
    FairShare(VolumeActivity.Volume volume, Runnable wake) {
        this.volume = volume;
        this.wake = wake;
    }

    /** Whether a request may begin; if not, asks to be woken. */
    boolean admits(RequestHeader request) {
        refused = own > 0 && weight(request) > 0 && volume.exceeds(SHARE_BYTES);
        return !refused;
    }

    /** The volume is asked. */
    void begun(RequestHeader request, long nowNanos) {
        count(weight(request));
        volume.markBusy(nowNanos);
    }

    /** The volume has answered. */
    void ended(RequestHeader request) {
        count(-weight(request));
        if (refused) {
            wake.run();
        }
    }

    /** The connection is gone; nothing ends after this. */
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
