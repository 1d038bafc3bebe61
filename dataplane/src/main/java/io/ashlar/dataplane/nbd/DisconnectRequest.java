package io.ashlar.dataplane.nbd;

import java.util.function.Predicate;

/**
 * An event sent to all connections of a running server. Each connection that it applies to closes
 * once its requests in flight are answered.
 *
 * @param why the reason, for the log
 * @param appliesTo evaluated on the connection's loop
 */
record DisconnectRequest(String why, Predicate<TransmissionHandler> appliesTo) {

    /** Closes the connections that changed access rules no longer allow. */
    static final DisconnectRequest FORBIDDEN =
            new DisconnectRequest(
                    "the access rules no longer allow this connection",
                    TransmissionHandler::isForbidden);
}
