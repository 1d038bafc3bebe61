package io.ashlar.dataplane.coordinator;

import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Above which seq the blocks of a snapshot have changed since an earlier one. What of an extent's
 * history was lost in between is known to nobody, nor what it had changed: then all blocks count.
 */
final class ChangedSince {

    private final VolumeView view;
    private final SnapshotRow snapshot;
    private final SnapshotMark since;

    ChangedSince(VolumeView view, SnapshotRow snapshot, SnapshotMark since) {
        this.view = view;
        this.snapshot = snapshot;
        this.since = since;
    }

    /** Empty where every block counts. */
    OptionalLong after(int extent) {
        Optional<SnapshotMark.Place> place = since.of(extent);
        if (place.isEmpty() || place.get().seq() > snapshot.cuts().get(extent).seq()) {
            return OptionalLong.empty();
        }
        ExtentRow row = view.extents().get(extent);
        Position then = new Position(place.get().epoch(), place.get().seq());
        return survived(then, row) ? OptionalLong.of(then.seq()) : OptionalLong.empty();
    }

    /** Whether the extent's history certainly still has every change up to a position. */
    static boolean survived(Position then, ExtentRow row) {
        List<EpochStart> history = row.history();
        if (row.lossyActivations() == 0 || shares(then, history)) {
            return true;
        }
        // The first entry joins old epochs, lossy or not: the list of losses replaces it.
        return row.lossesRecorded()
                && shares(then, row.losses().starts())
                && shares(then, history.subList(1, history.size()));
    }

    private static boolean shares(Position then, List<EpochStart> starts) {
        return SharedHistory.lastShared(then, starts) == then.seq();
    }

    /**
     * What became data, what became zeros, and what is as it was.
     *
     * @param kinds of what changed {@code after}, as a mirror tells them
     */
    static byte[] changes(OptionalLong after, byte[] kinds) {
        byte absent = after.isPresent() ? PageImage.HOLE : PageImage.ZERO;
        byte[] changes = new byte[kinds.length];
        for (int i = 0; i < kinds.length; i++) {
            changes[i] =
                    switch (kinds[i]) {
                        case PageImage.DATA -> PageImage.DATA;
                        case PageImage.ABSENT -> absent;
                        default -> PageImage.ZERO;
                    };
        }
        return changes;
    }
}
