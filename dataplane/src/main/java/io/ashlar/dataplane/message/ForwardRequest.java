package io.ashlar.dataplane.message;

/**
 * A request that a server sends to a volume's lease holder on behalf of its own clients. An {@code
 * Open} request begins a session, and every other request must belong to the most recently opened
 * session. Offsets and lengths are in bytes.
 */
public sealed interface ForwardRequest {

    /**
     * Opens a session, and ends the sender's earlier sessions for the volume. The lease holder
     * answers once no request of those sessions can take effect any more.
     */
    record Open() implements ForwardRequest {}

    /** Closes the session. */
    record Leave() implements ForwardRequest {}

    /**
     * Announces that a client has attached. The lease holder answers with {@code Done} once the
     * requests that the client sent earlier, through other servers, can no longer take effect after
     * its new ones.
     */
    record Arrive(long id) implements ForwardRequest {}

    /**
     * The reply to {@code RollCall}. After this message, the forwarding server sends no more
     * requests for clients that have already disconnected.
     */
    record Counted() implements ForwardRequest {}

    /** Reads at most 1 MiB. */
    record Read(long id, long offset, int length) implements ForwardRequest {}

    /** Writes at most 1 MiB. */
    record Write(long id, RaggedBytes bytes, boolean fua) implements ForwardRequest {}

    /** Zeros a range. */
    record Zero(long id, long offset, long length, boolean mayTrim, boolean fua)
            implements ForwardRequest {}

    /**
     * Deallocates a range. With a length of 0, it only asks whether the volume accepts changes;
     * that is sent only to a lease holder that has refused one.
     */
    record Trim(long id, long offset, long length, boolean fua) implements ForwardRequest {}

    /** Makes every acknowledged write durable. */
    record Flush(long id) implements ForwardRequest {}

    /** Queries the block status of a range: which parts hold data. */
    record Survey(long id, long offset, long length) implements ForwardRequest {}
}
