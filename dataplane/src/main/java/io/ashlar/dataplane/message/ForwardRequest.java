package io.ashlar.dataplane.message;

import io.ashlar.dataplane.volume.HostIdentity;
import io.ashlar.dataplane.volume.HostLosses;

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

    /**
     * Registers a path of a multipath host. The lease holder answers with {@code PathChanged} or
     * {@code PathRefused}.
     *
     * @param path a number that is unique within the session
     * @param claimIfFree whether the path gets the host's claim at once if no path has it
     */
    record AddPath(long path, HostIdentity host, boolean claimIfFree, HostLosses losses)
            implements ForwardRequest {}

    /** Removes a path, and releases its claim. */
    record RemovePath(long path) implements ForwardRequest {}

    /** Requests the host's claim for a path. A {@code PathChanged} grants it. */
    record Claim(long path) implements ForwardRequest {}

    /** Reports that the host of a path has received the report of a loss. */
    record LossTold(long path, long loss) implements ForwardRequest {}

    /**
     * A {@code Write}, {@code Zero}, {@code Trim} or {@code Flush} of a multipath host. It fails
     * with {@code FENCED} unless the claim is valid.
     */
    record Claimed(long claim, ForwardRequest request) implements ForwardRequest {

        /** Checks that the number is positive, and that the request is one of the four. */
        public Claimed {
            boolean needsClaim =
                    request instanceof Write
                            || request instanceof Zero
                            || request instanceof Trim
                            || request instanceof Flush;
            if (claim < 1 || !needsClaim) {
                throw new IllegalArgumentException(
                        "claim " + claim + " on a " + request.getClass().getSimpleName());
            }
        }
    }
}
