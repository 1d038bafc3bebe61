package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.front.InFlightLimits;
import io.ashlar.dataplane.nbd.protocol.ExportReply;
import java.time.Duration;

/**
 * The resource limits for the NBD clients of a server.
 *
 * @param connections the most open connections; further ones are closed as soon as they are
 *     accepted
 * @param handshakes the most connections that may be waiting for their client during the handshake;
 *     a new one evicts the oldest
 * @param handshakeTime the time within which a client must query or choose an export. It starts
 *     when the connection is accepted, and restarts after each answer about exports
 * @param options the most options that a client may send in one handshake before its connection is
 *     closed; the limit grows by four for each export that is listed to the client
 * @param optionBytes the length of the longest option that is read; longer ones are refused. At
 *     least 8 KiB
 * @param inFlight the limits on requests in flight, which apply to all front ends of a server
 * @param silence how long a client's machine may acknowledge nothing before the connection is
 *     dropped, because the client may have moved to another server. Detection takes up to 1.5 times
 *     as long. At least 1 s
 */
public record NbdLimits(
        int connections,
        int handshakes,
        Duration handshakeTime,
        int options,
        int optionBytes,
        InFlightLimits inFlight,
        Duration silence) {

    /**
     * Leaves room for forwarded writes in the 64 MiB send queue of a link. Twice this also fits
     * into the write backlog of a server with the smallest default heap.
     */
    private static final long LINK_BYTES = 40L << 20;

    /** Checks the bounds. */
    public NbdLimits {
        if (connections < 1 || handshakes < 1 || options < 1) {
            throw new IllegalArgumentException("every limit must be positive");
        }
        if (optionBytes < 8192 || optionBytes > 1 << 20) {
            throw new IllegalArgumentException("optionBytes must be 8 KiB to 1 MiB");
        }
        if (inFlight.connectionBytes() < ExportReply.MAX_PAYLOAD) {
            throw new IllegalArgumentException("connectionBytes must hold a request of 32 MiB");
        }
        if (!handshakeTime.isPositive()) {
            throw new IllegalArgumentException("times must be positive");
        }
        if (silence.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException("silence must be 1 s or more");
        }
    }

    /** Returns the limits for this process's heap size. */
    public static NbdLimits standard() {
        return fitting(Runtime.getRuntime().maxMemory());
    }

    /**
     * Returns the limits for a heap size. The payloads of this server's clients get an eighth of
     * the heap. With three mirrors, a server holds about three times that amount, mostly as writes
     * from other servers. The budget is at least the size of the longest request, and small enough
     * not to overflow the send queue of a link to a mirror on a slow network. The spare share adds
     * a quarter of the budget.
     */
    static NbdLimits fitting(long heapBytes) {
        long serverBytes = Math.clamp(heapBytes / 8, ExportReply.MAX_PAYLOAD, LINK_BYTES);
        return new NbdLimits(
                4096,
                2048,
                Duration.ofSeconds(10),
                1 << 16,
                16 << 10,
                new InFlightLimits(
                        1024,
                        Math.min(serverBytes, 64L << 20),
                        serverBytes,
                        16 << 10,
                        serverBytes / 4,
                        Duration.ofSeconds(10)),
                Duration.ofSeconds(3));
    }
}
