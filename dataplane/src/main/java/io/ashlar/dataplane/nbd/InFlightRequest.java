package io.ashlar.dataplane.nbd;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.nbd.protocol.NbdError;
import io.ashlar.dataplane.nbd.protocol.RequestHeader;
import io.ashlar.dataplane.volume.Reply;

/**
 * A request that was submitted to the volume and awaits its result.
 *
 * @param transmission the connection on which the request arrived
 * @param request the request's header
 * @param cost the bytes that the request counts towards the connection's limit on bytes in flight
 *     ({@code Window})
 * @param startNanos the time at which the request was submitted
 * @param answer the function that turns the volume's result into the client's reply
 */
record InFlightRequest<T>(
        Transmission transmission,
        RequestHeader request,
        long cost,
        long startNanos,
        Answer<T> answer)
        implements Reply<T> {

    /** Sends the reply to a successful request. */
    interface Answer<T> {
        void send(Transmission transmission, InFlightRequest<T> exchange, T result);
    }

    @Override
    public void done(T result) {
        transmission.answered(this, result);
    }

    @Override
    public void failed(ErrorCode code, String message) {
        transmission.failed(this, NbdError.of(code), message);
    }
}
