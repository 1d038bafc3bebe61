package io.ashlar.dataplane.message;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.Admission;
import io.ashlar.dataplane.volume.Allocation;
import java.util.List;

/** A message from a volume's lease holder to a server that forwards client I/O to it. */
public sealed interface ForwardReply {

    /**
     * The session is open.
     *
     * @param sizeBytes the size of the volume
     * @param losses the number of lossy activations of the volume's extents (P5). If it has grown
     *     since a forwarding server last saw it, unflushed writes may have been lost
     * @param untold whether a loss may not have been reported to all clients yet. If so, it must
     *     also be reported to clients that are new to the forwarding server
     * @param admission the clients that may use the volume during this session; the forwarding
     *     server enforces it
     */
    record Opened(long sizeBytes, long losses, boolean untold, Admission admission)
            implements ForwardReply {

        /** Creates the reply for a volume without publications. */
        public Opened(long sizeBytes, long losses, boolean untold) {
            this(sizeBytes, losses, untold, Admission.OPEN);
        }
    }

    /** The session was not opened, because this server cannot serve the volume now. */
    record Refused(ErrorCode code, String message) implements ForwardReply {}

    /** The reply to {@code Read}. */
    record Data(long id, RaggedBytes bytes) implements ForwardReply {}

    /** The reply to {@code Write}, {@code Zero}, {@code Trim}, {@code Flush} and {@code Arrive}. */
    record Done(long id) implements ForwardReply {}

    /** The reply to {@code Survey}. The runs begin at the start of the range and may end early. */
    record Allocations(long id, List<Allocation> runs) implements ForwardReply {

        /** Copies the list. */
        public Allocations {
            runs = List.copyOf(runs);
        }
    }

    /** The request failed. The session stays open. */
    record Failed(long id, ErrorCode code, String message) implements ForwardReply {}

    /**
     * Asks the forwarding server to check which of its clients have disconnected, because one of
     * them may just have attached elsewhere. It must reply with {@code Counted}.
     */
    record RollCall() implements ForwardReply {}

    /** The volume has reached its rate limit: read no client requests for this long. */
    record Rest(long nanos) implements ForwardReply {}

    /** The session has ended. Unanswered requests get no reply, and their outcome is unknown. */
    record Lost(String reason) implements ForwardReply {}
}
