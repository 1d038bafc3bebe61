package io.ashlar.metadata.codec;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.proto.Requests;
import java.nio.ByteBuffer;

/** Encodes and decodes the replies of metadata peers. */
public final class ReplyCodec {

    private static final Kinds<Answer> ANSWERS = new Kinds<>(Answer.class, Requests.Answer.class);

    private ReplyCodec() {}

    /** Encodes a reply. */
    public static byte[] toBytes(Reply reply) {
        return encode(reply).toByteArray();
    }

    static Requests.Reply encode(Reply reply) {
        Requests.Reply.Builder p = Requests.Reply.newBuilder();
        switch (reply) {
            case Reply.Answered(Answer answer) -> ANSWERS.encode(answer, p.getAnswerBuilder());
            case Reply.Stale() -> p.getStaleBuilder();
            case Reply.Elsewhere() -> p.getElsewhereBuilder();
            case Reply.Unchanged() -> p.getUnchangedBuilder();
        }
        return p.build();
    }

    /**
     * Decodes a reply.
     *
     * @throws io.ashlar.common.error.StorageException {@code CORRUPT}, or {@code WRONG_VERSION} for
     *     a reply of a later version
     */
    public static Reply fromBytes(ByteBuffer bytes) {
        return Parsing.parse("reply", Requests.Reply.parser(), bytes, ReplyCodec::decode);
    }

    static Reply decode(Requests.Reply p) {
        return switch (p.getKindCase()) {
            case ANSWER -> new Reply.Answered(decode(p.getAnswer()));
            case STALE -> new Reply.Stale();
            case ELSEWHERE -> new Reply.Elsewhere();
            case UNCHANGED -> new Reply.Unchanged();
            case KIND_NOT_SET -> throw Parsing.unknownKind("reply");
        };
    }

    private static Answer decode(Requests.Answer p) {
        if (p.getKindCase() == Requests.Answer.KindCase.KIND_NOT_SET) {
            throw Parsing.unknownKind("answer");
        }
        return ANSWERS.decode(p.getKindCase(), p);
    }
}
