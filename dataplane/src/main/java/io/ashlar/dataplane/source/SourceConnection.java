package io.ashlar.dataplane.source;

import java.util.function.Consumer;

/** A coordinator's connection to the runner of its volume's source. Used on the volume's loop. */
public interface SourceConnection {

    /**
     * Sends a request. {@code reply} is called once, after this method has returned. If the
     * connection closes, it gets the failure {@code UNAVAILABLE}.
     */
    void send(SourceRequest request, Consumer<SourceReply> reply);

    boolean isOpen();

    /** Closes the connection, unless it is closed. */
    void close();
}
