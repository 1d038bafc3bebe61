package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.nbd.protocol.Command;
import io.ashlar.dataplane.nbd.protocol.Dialect;
import io.ashlar.dataplane.nbd.protocol.RequestHeader;
import io.ashlar.dataplane.nbd.protocol.RequestReader;
import io.netty.buffer.ByteBuf;

/**
 * What a client has sent and nobody has executed when it closes its side: gone through to find out
 * how the client takes its leave.
 */
final class UnprocessedRequests {

    private final Dialect dialect;
    private final RequestReader reader;
    private boolean unanswered;
    private boolean disconnects;
    private boolean broken;

    /**
     * Nothing yet.
     *
     * @param reader at the place where the words begin; it is used up
     * @param unanswered whether a request before them has no answer
     */
    UnprocessedRequests(Dialect dialect, RequestReader reader, boolean unanswered) {
        this.dialect = dialect;
        this.reader = reader;
        this.unanswered = unanswered;
    }

    /** The next bytes; they are consumed. */
    void scan(ByteBuf in) {
        while (in.isReadable() && !disconnects && !broken) {
            switch (reader.next(in)) {
                case STARVED, PAYLOAD -> {}
                case HEADER -> scan(reader.header());
                case BROKEN -> broken = true;
            }
        }
    }

    /** The next request, whose payload is yet to come. */
    void scan(RequestHeader request) {
        if (request.is(Command.DISC)) {
            disconnects = true;
            return;
        }
        unanswered = true;
        long payload = request.payloadBytes(dialect);
        if (payload < 0) {
            broken = true; // more than anybody can send
        } else if (payload > 0) {
            reader.skip(payload);
        }
    }

    /** Whether the last of them is a disconnect: all before it is to be answered. */
    boolean disconnects() {
        return disconnects;
    }

    /** Whether the client still waits for an answer to anything. */
    boolean unanswered() {
        return unanswered;
    }
}
