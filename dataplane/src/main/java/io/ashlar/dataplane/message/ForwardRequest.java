package io.ashlar.dataplane.message;

/**
 * A request that a server sends to a volume's lease holder on behalf of its own clients. Every
 * request except {@code Open} must belong to the session that the last {@code Open} began. Offsets
 * and lengths are in bytes.
 */
public sealed interface ForwardRequest {

    /**
     * Opens a session and ends this process's earlier sessions for the volume. It is answered once
     * no request of those sessions can take effect any more.
     */
    record Open() implements ForwardRequest {}

    /** Closes the session. */
    record Leave() implements ForwardRequest {}

    /**
     * A client has attached. It is answered with {@code Done} once the requests that the client
     * sent to other servers can no longer overtake new ones.
     */
    record Arrive(long id) implements ForwardRequest {}

    /**
     * The reply to {@code RollCall}. No request of a client that has disconnected by now will
     * follow this message.
     */
    record Counted() implements ForwardRequest {}

    /** Reads at most 1 MiB. */
    record Read(long id, long offset, int length) implements ForwardRequest {}

    /** Writes at most 1 MiB. */
    record Write(long id, RaggedBytes bytes, boolean fua) implements ForwardRequest {}

    /** Zeros a range. */
    record Zero(long id, long offset, long length, boolean mayTrim, boolean fua)
            implements ForwardRequest {}

    /** Deallocates a range. */
    record Trim(long id, long offset, long length, boolean fua) implements ForwardRequest {}

    /** Makes every acknowledged write durable. */
    record Flush(long id) implements ForwardRequest {}

    /** Queries the block status of a range: which parts hold data. */
    record Survey(long id, long offset, long length) implements ForwardRequest {}
}
