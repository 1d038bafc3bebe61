package io.ashlar.dataplane.net;

/**
 * What happens on links, told on each link's event loop: once {@code up}, any number of {@code
 * received}, once {@code down}, never from within a call of the link's methods.
 *
 * @param <S> what this side sends
 * @param <R> what it receives
 */
public interface LinkHandler<S, R> {

    /**
     * The peer's machine has accepted a connection; {@code up} or {@code failed} follows. Told to
     * the side that connects.
     */
    default void connected() {}

    /** Bytes have come over a link that is up, be it only a sign of life or a part of a frame. */
    default void heard(PeerLink<S> link) {}

    /** The peer has said hello: messages may flow. */
    void up(PeerLink<S> link);

    /** A message, in the order of sending. Its payloads have been verified. */
    void received(PeerLink<S> link, R message);

    /**
     * An attempt to connect has failed before the link was up; the next follows by itself. Told to
     * the side that connects.
     *
     * @param reason for people
     */
    default void failed(String reason) {}

    /**
     * The link is no more. Messages under way in either direction may be lost.
     *
     * @param reason for people
     */
    void down(PeerLink<S> link, String reason);
}
