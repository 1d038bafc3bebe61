package io.ashlar.dataplane.shard;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the earlier snapshots that a client can use as the base for changed-block queries. */
public final class EarlierSnapshots {

    private EarlierSnapshots() {}

    /** Describes a snapshot as an NBD export. */
    public static ExportInfo export(VolumeView view, SnapshotRow snapshot) {
        List<String> earlier = before(view, snapshot).map(SnapshotRow::name).toList().reversed();
        return new ExportInfo(
                view.volume().name() + "@" + snapshot.name(),
                snapshot.sizeBytes(),
                Optional.of(view.volume().id()),
                earlier,
                /* readOnly= */ false);
    }

    /**
     * Resolves the base of a changed-block query, which is given as the name of an earlier snapshot
     * or as the text form of a {@code SnapshotMark}.
     */
    static void mark(
            Shard shard,
            VolumeView view,
            SnapshotRow snapshot,
            String since,
            Reply<SnapshotMark> reply) {
        Runnable refuse =
                () ->
                        reply.failed(
                                ErrorCode.NOT_FOUND,
                                "there is no earlier snapshot '" + since + "'");
        if (SnapshotMark.isMeant(since)) {
            SnapshotMark.parse(since, shard.local().cluster())
                    .filter(mark -> mark.volume().equals(view.volume().id()))
                    .ifPresentOrElse(reply::done, refuse);
        } else {
            Reply<SnapshotRow> completed =
                    Reply.then(row -> reply.done(SnapshotMark.of(row)), reply);
            before(view, snapshot)
                    .filter(row -> row.name().equals(since))
                    .findFirst()
                    .ifPresentOrElse(row -> shard.complete(row, completed), refuse);
        }
    }

    private static Stream<SnapshotRow> before(VolumeView view, SnapshotRow snapshot) {
        return view.namedSnapshots().stream()
                .takeWhile(row -> !row.id().equals(snapshot.id()))
                .filter(SnapshotRow::taken);
    }
}
