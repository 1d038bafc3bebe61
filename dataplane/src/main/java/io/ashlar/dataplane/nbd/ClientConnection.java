package io.ashlar.dataplane.nbd;

/** The operations that a {@link Transmission} needs from its connection. */
interface ClientConnection {

    /** Starts or stops reading from the socket. */
    void reading(boolean wanted);

    /**
     * Returns whether the client is known to be connected. If not, {@code Transmission.pump} is
     * called again once the client is found to be connected.
     */
    boolean present();

    /** Schedules a flush of the outbox. */
    void flushSoon();

    /** Closes the connection once all queued data is sent. */
    void closeWhenSent();

    /** Closes the connection immediately, and logs the reason. */
    void drop(String reason);
}
