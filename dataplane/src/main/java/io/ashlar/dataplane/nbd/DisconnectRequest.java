package io.ashlar.dataplane.nbd;

import java.util.function.Predicate;

/**
 * An event that is sent to all connections of a running server, and asks some of them to close.
 * Each affected connection closes once its requests in flight are answered.
 *
 * @param why the reason, for the log
 * @param appliesTo the test for whether a connection is affected; it is evaluated on that
 *     connection's loop
 */
record DisconnectRequest(String why, Predicate<TransmissionHandler> appliesTo) {

    /** Closes the connections that changed access rules no longer allow. */
    static final DisconnectRequest FORBIDDEN =
            new DisconnectRequest(
                    "the access rules no longer allow this connection",
                    TransmissionHandler::isForbidden);
}
