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
 * What a peer answers to a command. Every peer keeps it for a while, for a caller who sends the
 * same call again; after a restart those of thousands of entries, in seconds. A view of a large
 * volume has almost a megabyte. So a long reply is given once, and only where the caller waits:
 * whoever repeats the call is told to have it planned again, which has no second effect.
 */
public final class CommandReply implements Message {

    /** Bytes of a reply that is kept as it is. */
    public static final int MAX_CACHED_BYTES = 512;

    private static final ByteString PLAN_AGAIN = bytes(new Reply.Stale());

    private final AtomicReference<ByteString> content;

    private CommandReply(ByteString content) {
        this.content = new AtomicReference<>(content);
    }

    /**
     * A reply for Ratis.
     *
     * @param awaited whether the command came to this peer: elsewhere nobody waits for the reply
     */
    static Message of(Reply reply, boolean awaited) {
        ByteString bytes = bytes(reply);
        if (bytes.size() <= MAX_CACHED_BYTES) {
            return Message.valueOf(bytes);
        }
        return awaited ? new CommandReply(bytes) : Message.valueOf(PLAN_AGAIN);
    }

    /** The replies to a batch, whose callers wait here. */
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
