package io.ashlar.dataplane.message;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.Admission;
import io.ashlar.dataplane.volume.Allocation;
import java.util.List;

/** A message from a volume's lease holder to a server that forwards client I/O to it. */
public sealed interface ForwardReply {

    /**
     * The reply to {@code Open}: the session is open.
     *
     * @param sizeBytes the size of the volume
     * @param losses the number of takeovers of the volume's extents that may have lost unflushed
     *     writes (protocol.md, P5). A forwarding server detects a new loss by comparing it with the
     *     value that it saw before
     * @param untold whether some clients may not have been told of a loss yet. If so, the
     *     forwarding server must also report the loss to its newly attached clients
     * @param admission the clients that may use the volume during this session; the forwarding
     *     server enforces this restriction
     */
    record Opened(long sizeBytes, long losses, boolean untold, Admission admission)
            implements ForwardReply {}

    /** The session was not opened, because this server cannot serve the volume now. */
    record Refused(ErrorCode code, String message) implements ForwardReply {}

    /** The reply to {@code Read}. */
    record Data(long id, RaggedBytes bytes) implements ForwardReply {}

    /** The reply to {@code Write}, {@code Zero}, {@code Trim}, {@code Flush} and {@code Arrive}. */
    record Done(long id) implements ForwardReply {}

    /**
     * The reply to {@code Survey}. The runs begin at the start of the requested range, but may not
     * reach its end.
     */
    record Allocations(long id, List<Allocation> runs) implements ForwardReply {

        /** Copies the list. */
        public Allocations {
            runs = List.copyOf(runs);
        }
    }

    /** The request failed. The session stays open. */
    record Failed(long id, ErrorCode code, String message) implements ForwardReply {}

    /**
     * Asks the forwarding server to drop those of its clients that have disconnected, because one
     * of them may just have attached through another server. The forwarding server must reply with
     * {@code Counted}.
     */
    record RollCall() implements ForwardReply {}

    /**
     * Tells the forwarding server that the volume has reached its rate limit, and that it must read
     * no client requests for {@code nanos}.
     */
    record Rest(long nanos) implements ForwardReply {}

    /** The status of a path: the reply to {@code AddPath}, and sent again after every change. */
    record PathChanged(long path, PathStatus status) implements ForwardReply {}

    /** The reply to {@code AddPath} if the volume has too many paths. */
    record PathRefused(long path) implements ForwardReply {}

    /** The session has ended. Unanswered requests get no reply, and their outcome is unknown. */
    record Lost(String reason) implements ForwardReply {}
}
