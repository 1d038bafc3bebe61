package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.nbd.protocol.ExportReply;
import java.time.Duration;

/**
 * What clients may take of a server.
 *
 * @param connections at once; more are closed when accepted
 * @param handshakes connections at once whose client has yet to choose an export; the longest
 *     waiting one makes room for a new one
 * @param handshakeTime from accepting, or from the answer to a question about exports, to the next
 *     such question or the choice of an export
 * @param options in one handshake; more close the connection. Who lists the exports has four more
 *     for each
 * @param optionBytes kept of one option; longer ones are refused, at least 8 KiB
 * @param requests under way per connection; more wait in the socket
 * @param connectionBytes of payload under way per connection; more wait in the socket. At least the
 *     longest request
 * @param serverBytes of payload under way over all connections; more wait
 * @param ownBytes of them that each connection may hold besides, whatever the others do
 * @param spareBytes besides, for one request at a time of each connection that holds nothing else:
 *     who takes its answers goes on while others fill {@code serverBytes} and do not
 * @param stallTime in which a client that holds bytes, for a payload it has announced or in replies
 *     it has yet to read, must move 1 MiB or be done, or is dropped if others wait for the bytes
 * @param silence after which a client is dropped whose machine acknowledges nothing: it may have
 *     gone to another server. 1.5 times as long passes at most until it is. At least 1 s
 */
public record NbdLimits(
        int connections,
        int handshakes,
        Duration handshakeTime,
        int options,
        int optionBytes,
        int requests,
        long connectionBytes,
        long serverBytes,
        long ownBytes,
        long spareBytes,
        Duration stallTime,
        Duration silence) {

    /** Three quarters of what a link between servers lets wait. */
    private static final long LINK_BYTES = 48L << 20;

    /** Checks the bounds. */
    public NbdLimits {
        if (connections < 1 || handshakes < 1 || options < 1 || requests < 1) {
            throw new IllegalArgumentException("every limit must be positive");
        }
        if (optionBytes < 8192 || optionBytes > 1 << 20) {
            throw new IllegalArgumentException("optionBytes must be 8 KiB to 1 MiB");
        }
        if (connectionBytes < ExportReply.MAX_PAYLOAD || serverBytes < connectionBytes) {
            throw new IllegalArgumentException(
                    "connectionBytes must hold a request of 32 MiB, serverBytes a connection's");
        }
        if (ownBytes < 0 || spareBytes < 0) {
            throw new IllegalArgumentException("ownBytes and spareBytes must not be negative");
        }
        if (!handshakeTime.isPositive() || !stallTime.isPositive()) {
            throw new IllegalArgumentException("times must be positive");
        }
        if (silence.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException("silence must be 1 s or more");
        }
    }

    /** Fits this process. */
    public static NbdLimits standard() {
        return fitting(Runtime.getRuntime().maxMemory());
    }

    /**
     * For a heap of so many bytes: payloads take an eighth of it, for with three mirrors a server
     * holds three times as much, most of it for others. At least the longest request, and no more
     * than may wait for a slow network without breaking the link to a mirror; a quarter more is
     * spare.
     */
    static NbdLimits fitting(long heapBytes) {
        long serverBytes = Math.clamp(heapBytes / 8, ExportReply.MAX_PAYLOAD, LINK_BYTES);
        return new NbdLimits(
                4096,
                2048,
                Duration.ofSeconds(10),
                1 << 16,
                16 << 10,
                1024,
                Math.min(serverBytes, 64L << 20),
                serverBytes,
                16 << 10,
                serverBytes / 4,
                Duration.ofSeconds(10),
                Duration.ofSeconds(3));
    }
}
