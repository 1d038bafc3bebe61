package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a list of a mirror's snapshots. Each takes 24 bytes: the snapshot's id, and the epoch and
 * sequence number at which it was taken.
 */
public final class SnapshotPointsBody {

    public static final int CUT_BYTES = 3 * Long.BYTES;

    private SnapshotPointsBody() {}

    public static void encode(List<Cut> cuts, ByteWriter to) {
        for (Cut cut : cuts) {
            to.u64(cut.snapshot().value()).u64(cut.at().epoch()).u64(cut.at().seq());
        }
    }

    public static List<Cut> decode(ByteBuffer from, int count) {
        List<Cut> cuts = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            SnapshotId snapshot = new SnapshotId(from.getLong());
            cuts.add(new Cut(snapshot, new Position(from.getLong(), from.getLong())));
        }
        return cuts;
    }
}
