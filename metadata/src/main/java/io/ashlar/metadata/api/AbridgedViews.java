package io.ashlar.metadata.api;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentCuts;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps a volume's view from growing with its snapshots times its extents. For a client that asks
 * for it, the leader omits the points of older snapshots, and the client reads those that it needs.
 */
public final class AbridgedViews {

    /** The newest snapshots stay complete up to this number of points, which take about 50 KB. */
    private static final int MAX_POINTS = 4096;

    private AbridgedViews() {}

    /** Abridges the view in an answer, if it has one. */
    public static Answer abridge(Answer answer) {
        if (answer instanceof Answer.LeaseGranted granted) {
            return new Answer.LeaseGranted(granted.epoch(), abridge(granted.view()));
        }
        return answer instanceof Answer.Volume(VolumeView view)
                ? new Answer.Volume(abridge(view))
                : answer;
    }

    private static VolumeView abridge(VolumeView view) {
        List<SnapshotRow> rows = new ArrayList<>();
        int points = 0;
        for (SnapshotRow row : view.snapshots().reversed()) {
            List<ExtentCut> cuts = row.cuts();
            points += cuts.size();
            rows.add(
                    points > MAX_POINTS && cuts.size() > 1
                            ? row.taken(ExtentCuts.abridged(cuts.getFirst(), cuts.size()))
                            : row);
        }
        return new VolumeView(
                view.volume(),
                view.extents(),
                view.locations(),
                view.servers(),
                rows.reversed(),
                view.originCuts(),
                view.copiesOrigin());
    }

    /**
     * Returns a row of a view with all its points. It sends a query only for an abridged row.
     *
     * @throws StorageException {@code NOT_FOUND} if the snapshot no longer exists
     */
    public static SnapshotRow complete(SnapshotRow row, Function<Query, Answer> metadata) {
        if (!row.isAbridged()) {
            return row;
        }
        return reread(row, metadata)
                .filter(row::sameAs)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "snapshot '" + row.name() + "' was deleted meanwhile"));
    }

    /** Reads a snapshot's current row, with all its points and without its volume's other rows. */
    public static Optional<SnapshotRow> reread(SnapshotRow row, Function<Query, Answer> metadata) {
        Answer answer = metadata.apply(new Query.ReadSnapshot(row.volume(), row.id()));
        return Rejections.expect(answer, Answer.Snapshots.class).snapshots().stream().findAny();
    }
}
