package io.ashlar.dataplane.net;

/**
 * Receives the events of links, on each link's event loop. For each link, {@code up} is called
 * once, then {@code received} any number of times, and then {@code down} once. An event is never
 * delivered synchronously from within a call to the link, such as {@code send} or {@code close}.
 *
 * @param <S> the type of the messages that this side sends
 * @param <R> the type of the messages that this side receives
 */
public interface LinkHandler<S, R> {

    /**
     * Called on the connecting side when TCP has connected. Either {@code up} or {@code failed}
     * follows.
     */
    default void connected() {}

    /**
     * Called when any bytes arrive on a link that is up, including a heartbeat or part of a frame.
     */
    default void heard(PeerLink<S> link) {}

    /** Called on the connecting side just before a PING is sent. */
    default void pinging(PeerLink<S> link) {}

    /** Called when the oldest unanswered PING has been answered. */
    default void ponged(PeerLink<S> link) {}

    /** Called when the hello exchange is complete and messages may be sent. */
    default void up(PeerLink<S> link) {}

    /** Delivers a message, in the order of sending. Its payload checksums have been verified. */
    default void received(PeerLink<S> link, R message) {}

    /**
     * Called on the connecting side when an attempt fails before the link is up. The connector
     * retries automatically.
     *
     * @param reason a human-readable description
     */
    default void failed(String reason) {}

    /**
     * Called when the link has closed. Messages in flight in either direction may be lost.
     *
     * @param reason a human-readable description
     */
    default void down(PeerLink<S> link, String reason) {}
}
