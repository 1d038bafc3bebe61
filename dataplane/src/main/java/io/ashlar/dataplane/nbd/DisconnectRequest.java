package io.ashlar.dataplane.nbd;

import java.util.function.Predicate;

/**
 * Told to every connection while the server goes on: those that it is meant for end, once what is
 * under way is answered.
 *
 * @param why the connection ends, for the log
 * @param appliesTo asked on the connection's loop
 */
record DisconnectRequest(String why, Predicate<TransmissionHandler> appliesTo) {

    /** After a change of the access rules. */
    static final DisconnectRequest FORBIDDEN =
            new DisconnectRequest(
                    "the access rules no longer allow this connection",
                    TransmissionHandler::isForbidden);
}
