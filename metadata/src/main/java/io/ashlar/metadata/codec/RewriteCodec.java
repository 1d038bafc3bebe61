package io.ashlar.metadata.codec;

import io.ashlar.common.api.Internal;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.proto.internal.Rewrites;
import java.util.Optional;
import java.util.UUID;

/** Encodes and decodes the rows, commands, events and answers of rewrites. */
@Internal
public final class RewriteCodec {

    private RewriteCodec() {}

    /** Converts to protobuf. */
    public static Rewrites.RewriteRow encode(RewriteRow row) {
        RewriteSource source = row.source();
        return Rewrites.RewriteRow.newBuilder()
                .setVolume(row.volume().value())
                .setId(row.id().toString())
                .setSource(
                        Rewrites.RewriteSource.newBuilder()
                                .setKind(source.kind().name())
                                .setName(source.name())
                                .setVersion(source.version())
                                .setBytes(source.bytes())
                                .setStore(source.store())
                                .setKeyFile(source.keyFile())
                                .setSkipUnreadable(source.skipUnreadable()))
                .setPrevious(row.previous())
                .setReplaced(row.replaced())
                .setImported(row.imported())
                .setAttempt(row.attempt().toString())
                .setOwner(row.owner())
                .setProgress(encode(row.progress()))
                .setUpdatedAtMillis(row.updatedAtMillis())
                .build();
    }

    /** Converts from protobuf. */
    public static RewriteRow decode(Rewrites.RewriteRow p) {
        Rewrites.RewriteSource source = p.getSource();
        return new RewriteRow(
                new VolumeId(p.getVolume()),
                UUID.fromString(p.getId()),
                new RewriteSource(
                        Parsing.constant(RewriteSource.Kind.values(), source.getKind(), "rewrite"),
                        source.getName(),
                        source.getVersion(),
                        source.getBytes(),
                        source.getStore(),
                        source.getKeyFile(),
                        source.getSkipUnreadable()),
                p.getPrevious(),
                p.getReplaced(),
                p.getImported(),
                UUID.fromString(p.getAttempt()),
                p.getOwner(),
                decode(p.getProgress()),
                p.getUpdatedAtMillis());
    }

    private static Rewrites.RewriteProgress encode(RewriteProgress progress) {
        return Rewrites.RewriteProgress.newBuilder()
                .setVersion(progress.version())
                .setPhase(progress.phase().name())
                .setUndo(progress.undo().name())
                .addAllReserved(progress.reserved())
                .addAllWritten(progress.written())
                .setFailure(progress.failure())
                .build();
    }

    private static RewriteProgress decode(Rewrites.RewriteProgress p) {
        return new RewriteProgress(
                p.getVersion(),
                Parsing.constant(
                        RewriteProgress.Phase.values(), p.getPhase(), "phase of a rewrite"),
                Parsing.constant(
                        RewriteProgress.Undo.values(), p.getUndo(), "way to undo a rewrite"),
                p.getReservedList(),
                p.getWrittenList(),
                p.getFailure());
    }

    static Rewrites.RewriteStart start(RewriteRow row, long publicationChanges, boolean force) {
        return Rewrites.RewriteStart.newBuilder()
                .setRow(encode(row))
                .setPublicationChanges(publicationChanges)
                .setForce(force)
                .build();
    }

    static Command command(Rewrites.RewriteStart p) {
        return new Command.StartRewrite(
                decode(p.getRow()), p.getPublicationChanges(), p.getForce());
    }

    static Event event(Rewrites.RewriteStart p) {
        return new Event.RewriteStarted(decode(p.getRow()), p.getPublicationChanges());
    }

    static Rewrites.RewriteUpdate.Builder update(
            VolumeId volume, UUID attempt, RewriteProgress progress) {
        return Rewrites.RewriteUpdate.newBuilder()
                .setVolume(volume.value())
                .setAttempt(attempt.toString())
                .setProgress(encode(progress));
    }

    static Command command(Rewrites.RewriteUpdate p) {
        Event.RewriteUpdated e = event(p);
        return new Command.UpdateRewrite(
                e.volume(), e.attempt(), e.progress(), p.getRequiredList());
    }

    static Event.RewriteUpdated event(Rewrites.RewriteUpdate p) {
        return new Event.RewriteUpdated(
                new VolumeId(p.getVolume()),
                UUID.fromString(p.getAttempt()),
                decode(p.getProgress()),
                p.getAtMillis());
    }

    static Rewrites.RewriteEnd end(VolumeId volume, UUID attempt, RewriteRow.End end) {
        return Rewrites.RewriteEnd.newBuilder()
                .setVolume(volume.value())
                .setAttempt(attempt.toString())
                .setEnd(end.name())
                .build();
    }

    static Command command(Rewrites.RewriteEnd p) {
        Event.RewriteEnded e = event(p);
        return new Command.EndRewrite(e.volume(), e.attempt(), e.end());
    }

    static Event.RewriteEnded event(Rewrites.RewriteEnd p) {
        return new Event.RewriteEnded(
                new VolumeId(p.getVolume()),
                UUID.fromString(p.getAttempt()),
                Parsing.constant(RewriteRow.End.values(), p.getEnd(), "end of a rewrite"));
    }

    static Rewrites.ListRewrites encode(Query.ListRewrites q) {
        Rewrites.ListRewrites.Builder p = Rewrites.ListRewrites.newBuilder();
        q.volume().ifPresent(volume -> p.setVolume(volume.value()));
        q.id().ifPresent(id -> p.setId(id.toString()));
        return p.build();
    }

    static Query decode(Rewrites.ListRewrites p) {
        return new Query.ListRewrites(
                p.hasVolume() ? Optional.of(new VolumeId(p.getVolume())) : Optional.empty(),
                p.hasId() ? Optional.of(UUID.fromString(p.getId())) : Optional.empty());
    }

    static Rewrites.RewriteList encode(Answer.Rewrites a) {
        return Rewrites.RewriteList.newBuilder()
                .addAllRows(a.rows().stream().map(RewriteCodec::encode).toList())
                .setFinished(a.finished())
                .setNowMillis(a.nowMillis())
                .build();
    }

    static Answer decode(Rewrites.RewriteList p) {
        return new Answer.Rewrites(
                p.getRowsList().stream().map(RewriteCodec::decode).toList(),
                p.getFinished(),
                p.getNowMillis());
    }
}
