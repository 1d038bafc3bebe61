package io.ashlar.metadata.codec;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.proto.Requests;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes queries and other read-only requests. {@code Kinds} converts them by name, so
 * a new kind needs no code here. The cases below have an irregular encoding.
 */
public final class QueryCodec {

    private static final Kinds<Query> KINDS = new Kinds<>(Query.class, Requests.Query.class);

    private QueryCodec() {}

    /** Encodes a request. */
    public static byte[] toBytes(Ask ask) {
        return encodeAsk(ask).toByteArray();
    }

    static Requests.Query encodeAsk(Ask ask) {
        Requests.Query.Builder p = Requests.Query.newBuilder();
        switch (ask) {
            case Ask.Of(Query query) -> encode(query, p);
            case Ask.Decide d -> p.setDecide(CommandCodec.encode(d.command()));
            case Ask.Locate() -> p.getLocateBuilder();
        }
        return p.build();
    }

    /**
     * Decodes a request.
     *
     * @throws io.ashlar.common.error.StorageException {@code CORRUPT}, or {@code WRONG_VERSION} for
     *     a query of a later version
     */
    public static Ask fromBytes(ByteBuffer bytes) {
        return Parsing.parse("query", Requests.Query.parser(), bytes, QueryCodec::decode);
    }

    private static void encode(Query query, Requests.Query.Builder p) {
        switch (query) {
            case Query.ShowVolume q ->
                    p.setShowVolume(q.name()).setRetained(q.retained()).setFormer(q.former());
            case Query.ReadSnapshot q ->
                    p.setReadVolume(q.volume().value()).setOnlySnapshot(q.snapshot().value());
            case Query.ListPublished q -> p.setListSubsystems(q.hostNqn()).setNumbered(true);
            case Query.ListMirrors q -> {
                p.setListMirrors(q.server().name()).setIncremental(q.incremental());
                if (q.snapshotsEnded() >= 0) {
                    p.setSnapshotsEnded(q.snapshotsEnded());
                }
                if (q.mirrorsGone() >= 0) {
                    p.setMirrorsGone(q.mirrorsGone());
                }
            }
            default -> KINDS.encode(query, p);
        }
    }

    static Ask decode(Requests.Query p) {
        return switch (p.getKindCase()) {
            case SHOW_VOLUME ->
                    new Ask.Of(
                            new Query.ShowVolume(
                                    p.getShowVolume(), p.getRetained(), p.getFormer()));
            case READ_VOLUME -> {
                VolumeId volume = new VolumeId(p.getReadVolume());
                yield new Ask.Of(
                        p.getOnlySnapshot() == 0
                                ? new Query.ReadVolume(volume)
                                : new Query.ReadSnapshot(
                                        volume, new SnapshotId(p.getOnlySnapshot())));
            }
            case LIST_SUBSYSTEMS -> {
                if (!p.getNumbered()) {
                    throw new StorageException(
                            ErrorCode.WRONG_VERSION,
                            "this query is from a server older than 0.3.0: upgrade the server");
                }
                yield new Ask.Of(new Query.ListPublished(p.getListSubsystems()));
            }
            case LIST_MIRRORS ->
                    new Ask.Of(
                            new Query.ListMirrors(
                                    new ServerId(p.getListMirrors()),
                                    p.hasSnapshotsEnded() ? p.getSnapshotsEnded() : -1,
                                    p.hasMirrorsGone() ? p.getMirrorsGone() : -1,
                                    p.getIncremental()));
            case DECIDE -> new Ask.Decide(CommandCodec.decode(p.getDecide()));
            case LOCATE -> new Ask.Locate();
            case KIND_NOT_SET -> throw Parsing.unknownKind("query");
            default -> new Ask.Of(KINDS.decode(p.getKindCase(), p));
        };
    }
}
