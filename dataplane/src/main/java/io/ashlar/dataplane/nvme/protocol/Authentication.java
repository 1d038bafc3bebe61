package io.ashlar.dataplane.nvme.protocol;

/**
 * The controller's side of the authentication of one queue. Used by one thread at a time. No
 * message makes a method throw: a bad one fails the authentication.
 */
public interface Authentication {

    /** What the queue may do. */
    enum State {
        /** The host has not yet proved its identity; all other commands must be refused. */
        IN_PROGRESS,
        /**
         * The host has proved its identity. A re-authentication keeps this state until it fails.
         */
        SUCCEEDED,
        /**
         * Final: the host has fetched the failure message or sent its own. Close the connection.
         */
        FAILED
    }

    State state();

    /** Whether the exchange has failed, even if the host has not fetched the failure message. */
    boolean rejected();

    /** Takes the payload of an Authentication Send command. */
    void send(byte[] message);

    /**
     * Returns the payload for an Authentication Receive command.
     *
     * @param maxBytes the allocation length; the caller pads a shorter result with zeros
     */
    byte[] receive(int maxBytes);
}
