package io.ashlar.metadata.codec;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.proto.Events;
import io.ashlar.metadata.proto.Requests;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Encodes and decodes batches: several commands or queries in one call, several events in one log
 * entry, and the replies to a batch. A single command or event is encoded without the batch
 * wrapper, so that every version can read it. A batch that cannot be decoded causes the same errors
 * as a single message.
 */
public final class BatchCodec {
    private BatchCodec() {}

    /** Encodes one or more commands. */
    public static byte[] ofCommands(List<Command> commands) {
        return commands.size() == 1
                ? CommandCodec.toBytes(commands.getFirst())
                : Requests.Command.newBuilder()
                        .addAllBatch(commands.stream().map(CommandCodec::encode).toList())
                        .build()
                        .toByteArray();
    }

    /** Decodes the requests of a call. There is at least one. */
    public static List<Command> commands(ByteBuffer bytes) {
        return Parsing.parse(
                "command",
                Requests.Command.parser(),
                bytes,
                p -> each(p, p.getBatchList(), CommandCodec::decode));
    }

    /** Encodes one or more events as a log entry. */
    public static byte[] ofEvents(List<Stamped> events) {
        return events.size() == 1
                ? EventCodec.toBytes(events.getFirst())
                : Events.Event.newBuilder()
                        .addAllBatch(events.stream().map(EventCodec::encodeStamped).toList())
                        .build()
                        .toByteArray();
    }

    /**
     * Decodes the events of a log entry. There is at least one.
     *
     * @throws io.ashlar.common.error.StorageException {@code CORRUPT}, or {@code WRONG_VERSION} for
     *     an event of a later version
     */
    public static List<Stamped> events(ByteBuffer bytes) {
        return Parsing.parse(
                "event",
                Events.Event.parser(),
                bytes,
                p -> each(p, p.getBatchList(), EventCodec::decodeStamped));
    }

    /**
     * Encodes the replies to the first commands of a batch; the remaining commands get no reply.
     */
    public static byte[] ofReplies(List<Reply> replies) {
        return Requests.Reply.newBuilder()
                .addAllBatch(replies.stream().map(ReplyCodec::encode).toList())
                .build()
                .toByteArray();
    }

    /**
     * Decodes the replies to the first commands of a batch. There is at least one. If the peer sent
     * a single, unbatched reply to a batch, that reply was cached from an earlier attempt. It does
     * not say which command it belongs to, so all commands must be planned again.
     */
    public static List<Reply> replies(ByteBuffer bytes, int commands) {
        return Parsing.parse(
                "reply",
                Requests.Reply.parser(),
                bytes,
                p ->
                        commands > 1 && p.getBatchCount() == 0
                                ? Collections.<Reply>nCopies(commands, new Reply.Stale())
                                : each(p, p.getBatchList(), ReplyCodec::decode));
    }

    /** Encodes one or more queries. */
    public static byte[] ofAsks(List<Ask> asks) {
        return QueryCodec.encodeAsk(asks.getFirst()).toBuilder()
                .addAllMore(asks.stream().skip(1).map(QueryCodec::encodeAsk).toList())
                .build()
                .toByteArray();
    }

    /** Decodes the requests of a call. There is at least one. */
    public static List<Ask> asks(ByteBuffer bytes) {
        return Parsing.parse(
                "query",
                Requests.Query.parser(),
                bytes,
                p ->
                        Stream.concat(Stream.of(p), p.getMoreList().stream())
                                .<Ask>map(QueryCodec::decode)
                                .toList());
    }

    /** Decodes the replies to the first queries of a batch. There is at least one. */
    public static List<Reply> answers(ByteBuffer bytes) {
        return replies(bytes, 1);
    }

    /** Answers queries in order, and stops once the encoded replies reach {@code enough} bytes. */
    public static byte[] ofAnswers(List<Ask> asks, Function<Ask, Reply> answer, int enough) {
        Requests.Reply.Builder all = Requests.Reply.newBuilder();
        for (int i = 0, bytes = 0; i < asks.size() && bytes < enough; i++) {
            Requests.Reply one = ReplyCodec.encode(answer.apply(asks.get(i)));
            all.addBatch(one);
            bytes += one.getSerializedSize();
        }
        return all.build().toByteArray();
    }

    private static <P, T> List<T> each(P whole, List<P> batch, Function<P, T> decode) {
        return batch.isEmpty() ? List.of(decode.apply(whole)) : batch.stream().map(decode).toList();
    }
}
