package io.ashlar.dataplane.forward;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.message.ForwardReply;
import io.ashlar.dataplane.message.RaggedBytes;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.List;

/**
 * Converts the lease holder's reply to a forwarded request into the reply to the client. {@code
 * answer} returns false if the reply does not match the request.
 */
@FunctionalInterface
interface ReplyAdapter {

    boolean answer(ForwardReply reply);

    static ReplyAdapter done(Reply<Done> to) {
        return reply ->
                switch (reply) {
                    case ForwardReply.Done _ -> {
                        to.done(Done.DONE);
                        yield true;
                    }
                    case ForwardReply.Failed(long _, ErrorCode code, String message) ->
                            failed(to, code, message);
                    default -> false; // no other reply is valid here
                };
    }

    static ReplyAdapter data(long offset, int length, Reply<RaggedBytes> to) {
        return reply ->
                switch (reply) {
                    case ForwardReply.Data(long _, RaggedBytes bytes)
                            when bytes.offset() == offset && bytes.length() == length -> {
                        to.done(bytes);
                        yield true;
                    }
                    case ForwardReply.Failed(long _, ErrorCode code, String message) ->
                            failed(to, code, message);
                    default -> false; // no other reply is valid here
                };
    }

    static ReplyAdapter allocations(Reply<List<Allocation>> to) {
        return reply ->
                switch (reply) {
                    case ForwardReply.Allocations(long _, List<Allocation> runs) -> {
                        to.done(runs);
                        yield true;
                    }
                    case ForwardReply.Failed(long _, ErrorCode code, String message) ->
                            failed(to, code, message);
                    default -> false; // no other reply is valid here
                };
    }

    private static boolean failed(Reply<?> to, ErrorCode code, String message) {
        to.failed(code, message);
        return true;
    }
}
