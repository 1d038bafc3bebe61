package io.ashlar.metadata.raft.machine;

import io.ashlar.metadata.codec.BatchCodec;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.codec.ReplyCodec;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * A large reply to a command. It frees its content after the first read, so that Ratis' retry cache
 * does not use up the heap. In that cache, every peer keeps replies for callers that repeat a call.
 * Replaying the log after a restart adds thousands of replies within seconds, and a reply with the
 * metadata of a large volume is almost a megabyte.
 *
 * <p>A large reply is therefore kept only on the peer where the caller waits, and only until it is
 * first read. A caller that repeats the call is told to submit the command again, which is safe
 * because commands are idempotent.
 */
public final class CommandReply implements Message {

    /** Replies up to this size are cached unchanged. */
    public static final int MAX_CACHED_BYTES = 512;

    private static final ByteString PLAN_AGAIN = bytes(new Reply.Stale());

    private final AtomicReference<ByteString> content;

    private CommandReply(ByteString content) {
        this.content = new AtomicReference<>(content);
    }

    /**
     * Wraps a reply for Ratis.
     *
     * @param awaited whether this peer received the command, so that a caller waits here
     */
    static Message of(Reply reply, boolean awaited) {
        ByteString bytes = bytes(reply);
        if (bytes.size() <= MAX_CACHED_BYTES) {
            return Message.valueOf(bytes);
        }
        return awaited ? new CommandReply(bytes) : Message.valueOf(PLAN_AGAIN);
    }

    /** Wraps the replies to a batch that this peer received. */
    static Message of(List<Reply> replies) {
        return new CommandReply(UnsafeByteOperations.unsafeWrap(BatchCodec.ofReplies(replies)));
    }

    private static ByteString bytes(Reply reply) {
        return UnsafeByteOperations.unsafeWrap(ReplyCodec.toBytes(reply));
    }

    @Override
    public ByteString getContent() {
        return content.getAndSet(PLAN_AGAIN);
    }

    @Override
    public int size() {
        return content.get().size();
    }

    @Override
    public String toString() {
        return "reply of " + size() + " bytes";
    }
}
