package io.ashlar.ops.api.http;

/**
 * Sends the response to one request. Its methods block until the bytes are written, or the client
 * has gone or has stopped reading for too long.
 */
public interface Responder {

    /** Sends a complete response. It does nothing once a stream has started. */
    void send(Response response);

    /** Starts a response of status 200 whose body lasts until the handler returns. */
    void startStream(String mediaType);

    /** Appends text to a stream, and returns false if either side of the connection is closed. */
    boolean write(String text);
}
