package io.ashlar.metadata.codec;

import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.proto.Requests;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes log marks, which identify committed log entries. A storage server and the
 * metadata group exchange them in requests and replies, to detect that the group was rolled back.
 * The marks are in a trailer after the protobuf message, and a parser that does not know it skips
 * it as an unknown field.
 */
public final class MarkCodec {

    /**
     * The content of a trailer.
     *
     * @param marks in a request, the entries that the server has seen; in a reply, the newest entry
     * @param refusal in a reply, the reason why the request was not executed
     */
    public record Trailer(List<LogMark> marks, Optional<String> refusal) {}

    /** The level of a client's release, whether it accepts abridged views, and who it is. */
    public record Sender(int level, boolean abridgedViews, Caller caller) {
        public boolean isTooOld() {
            return level < ClusterVersion.MINIMUM.level();
        }
    }

    private MarkCodec() {}

    /** Returns the bytes to append to a message. */
    public static byte[] toBytes(Trailer trailer) {
        Requests.Marks.Builder marks = Requests.Marks.newBuilder();
        for (LogMark mark : trailer.marks()) {
            marks.addMarksBuilder()
                    .setCluster(RowCodec.encode(mark.cluster().value()))
                    .setTerm(mark.term())
                    .setIndex(mark.index())
                    .setChecksum(mark.checksum());
        }
        trailer.refusal().ifPresent(marks::setRefusal);
        return Requests.Trailer.newBuilder().setMarks(marks).build().toByteArray();
    }

    /** Extracts the trailer from a complete message, if it has one. */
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
                new ClusterId(RowCodec.decode(p.getCluster())),
                p.getTerm(),
                p.getIndex(),
                p.getChecksum());
    }

    /** Returns the bytes to append to a request that only the peer with this Raft id may answer. */
    public static byte[] addressedTo(String peer) {
        return Requests.Trailer.newBuilder().setAddressee(peer).build().toByteArray();
    }

    /**
     * Returns the bytes to append to a request, which tell its sender's release, and whether it
     * accepts abridged views.
     */
    public static byte[] ofSender(boolean abridgedViews) {
        return Requests.Trailer.newBuilder()
                .setClientLevel(ClusterVersion.LATEST.level())
                .setAbridgedViews(abridgedViews)
                .build()
                .toByteArray();
    }

    /** Returns the bytes with which a request names its user, and limits itself to a role. */
    public static byte[] ofUser(String user, Optional<ProcessRole> role) {
        return Requests.Trailer.newBuilder()
                .setUser(user)
                .setRole(word(role))
                .build()
                .toByteArray();
    }

    /** Returns the bytes that a peer appends to a request, which replace any origin that it has. */
    public static byte[] ofOrigin(String address, String certificate, Optional<ProcessRole> role) {
        return Requests.Trailer.newBuilder()
                .setOrigin(
                        Requests.CallerOrigin.newBuilder()
                                .setAddress(address)
                                .setCertificate(certificate)
                                .setRole(word(role)))
                .build()
                .toByteArray();
    }

    private static String word(Optional<ProcessRole> role) {
        return role.map(ProcessRole::toString).orElse("");
    }

    private static Caller caller(Requests.Trailer p) {
        Requests.CallerOrigin origin = p.getOrigin();
        return p.hasOrigin()
                ? Caller.of(
                        p.getUser(),
                        ProcessRole.named(p.getRole()),
                        origin.getCertificate(),
                        ProcessRole.named(origin.getRole()),
                        origin.getAddress())
                : Caller.LEADER;
    }

    /** Returns what a request tells of its sender. Clients of 0.3.0 and earlier tell no level. */
    public static Sender sender(ByteBuffer request) {
        return Parsing.parse(
                "trailer",
                Requests.Trailer.parser(),
                request,
                p ->
                        new Sender(
                                p.getClientLevel() == 0
                                        ? ClusterVersion.V0_3_0.level()
                                        : p.getClientLevel(),
                                p.getAbridgedViews(),
                                caller(p)));
    }

    /** Returns the peer that a request is meant for; empty if any peer may answer. */
    public static Optional<String> addressee(ByteBuffer request) {
        return Parsing.parse(
                "trailer",
                Requests.Trailer.parser(),
                request,
                p -> Optional.of(p.getAddressee()).filter(id -> !id.isEmpty()));
    }
}
