package io.ashlar.metadata.codec;

import io.ashlar.metadata.proto.Requests;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The trailer of a server's request and of its reply. It is appended to the message's bytes, and is
 * an unknown field to every other parser.
 */
public final class MarkCodec {

    /**
     * A trailer.
     *
     * @param marks of a request, what the server has seen; of a reply, the newest entry
     * @param refusal of a reply: why the request was not carried out
     */
    public record Trailer(List<LogMark> marks, Optional<String> refusal) {}

    private MarkCodec() {}

    /** The bytes to append. */
    public static byte[] toBytes(Trailer trailer) {
        Requests.Marks.Builder marks = Requests.Marks.newBuilder();
        for (LogMark mark : trailer.marks()) {
            marks.addMarksBuilder()
                    .setCluster(IdCodec.uuid(mark.cluster().value()))
                    .setTerm(mark.term())
                    .setIndex(mark.index())
                    .setChecksum(mark.checksum());
        }
        trailer.refusal().ifPresent(marks::setRefusal);
        return Requests.Trailer.newBuilder().setMarks(marks).build().toByteArray();
    }

    /** The trailer of a whole message, if it has one. */
    public static Optional<Trailer> fromBytes(ByteBuffer message) {
        return Parsing.parse(
                "trailer",
                Requests.Trailer.parser(),
                message,
                p -> p.hasMarks() ? Optional.of(trailer(p.getMarks())) : Optional.empty());
    }

    private static Trailer trailer(Requests.Marks p) {
        return new Trailer(
                p.getMarksList().stream().map(MarkCodec::mark).toList(),
                Optional.of(p.getRefusal()).filter(text -> !text.isEmpty()));
    }

    private static LogMark mark(Requests.LogMark p) {
        return new LogMark(
                IdCodec.cluster(p.getCluster()), p.getTerm(), p.getIndex(), p.getChecksum());
    }
}
