package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.nbd.protocol.Command;
import io.ashlar.dataplane.nbd.protocol.Dialect;
import io.ashlar.dataplane.nbd.protocol.RequestHeader;
import io.ashlar.dataplane.nbd.protocol.RequestReader;
import io.netty.buffer.ByteBuf;

/**
 * Scans the requests that are still unexecuted when a client closes its side of the connection. The
 * scan determines how the server ends the connection. If the requests end with NBD_CMD_DISC, the
 * client still expects their replies. Otherwise the client has left, and the connection is reset if
 * any request lacks a reply.
 */
final class UnprocessedRequests {

    private final Dialect dialect;
    private final RequestReader reader;
    private boolean unanswered;
    private boolean disconnects;
    private boolean broken;

    /**
     * Starts a scan.
     *
     * @param reader positioned at the first unprocessed byte; the scan consumes it
     * @param unanswered whether an earlier request has no reply yet
     */
    UnprocessedRequests(Dialect dialect, RequestReader reader, boolean unanswered) {
        this.dialect = dialect;
        this.reader = reader;
        this.unanswered = unanswered;
    }

    /** Consumes the next bytes. */
    void scan(ByteBuf in) {
        while (in.isReadable() && !disconnects && !broken) {
            switch (reader.next(in)) {
                case STARVED, PAYLOAD -> {}
                case HEADER -> scan(reader.header());
                case BROKEN -> broken = true;
            }
        }
    }

    /** Scans a request header whose payload has not been read. */
    void scan(RequestHeader request) {
        if (request.is(Command.DISC)) {
            disconnects = true;
            return;
        }
        unanswered = true;
        long payload = request.payloadBytes(dialect);
        if (payload < 0) {
            broken = true; // 2^63 bytes or more
        } else if (payload > 0) {
            reader.skip(payload);
        }
    }

    /**
     * Returns whether the requests end with a disconnect, so that all earlier ones must be
     * answered.
     */
    boolean disconnects() {
        return disconnects;
    }

    /** Returns whether any request has no reply. */
    boolean unanswered() {
        return unanswered;
    }
}
