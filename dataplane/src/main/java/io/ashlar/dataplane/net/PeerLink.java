package io.ashlar.dataplane.net;

import io.ashlar.dataplane.net.wire.Identity;
import io.ashlar.dataplane.net.wire.WireCodec;
import io.netty.channel.EventLoop;

/**
 * A connection to another server that has completed the hello exchange. All methods but {@link
 * #post} must be called on its {@link #loop()}.
 *
 * @param <S> the type of the messages that this side sends: {@code ToPeer} if it opened the
 *     connection, {@code FromPeer} if it accepted it
 */
public interface PeerLink<S> {

    /** Returns the identity of the remote server. */
    Identity peer();

    /** Returns the loop on which the link's events are delivered. */
    EventLoop loop();

    /**
     * Queues a message for sending. Messages are sent in order, and are flushed together at the end
     * of the loop iteration. A closed link discards the message; the handler has received or will
     * receive {@code down}. The link is closed if its send queue would exceed the limit.
     *
     * @throws IllegalArgumentException if the message exceeds the limits of a frame ({@link
     *     WireCodec}); the link stays up
     */
    void send(S message);

    /** Like {@link #send}, but may be called on any thread. */
    default void post(S message) {
        if (loop().inEventLoop()) {
            send(message);
        } else {
            loop().execute(() -> send(message));
        }
    }

    /** Returns how many TCP segments this side has retransmitted; 0 if that is unknown. */
    default long retransmissions() {
        return 0;
    }

    /**
     * Closes the link. No more messages are delivered, and {@code down} follows after this call.
     */
    void close(String reason);
}
