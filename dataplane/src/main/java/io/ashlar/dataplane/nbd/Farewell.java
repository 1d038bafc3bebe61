package io.ashlar.dataplane.nbd;

import java.util.function.Predicate;

/**
 * Told to every connection while the server goes on: those that it is meant for end, once what is
 * under way is answered.
 *
 * @param why the connection ends, for the log
 * @param isMeantFor asked on the connection's loop
 */
record Farewell(String why, Predicate<TransmissionHandler> isMeantFor) {

    /** After a change of the access rules. */
    static final Farewell FORBIDDEN =
            new Farewell(
                    "the access rules no longer allow this connection", TransmissionHandler::isForbidden);
}
