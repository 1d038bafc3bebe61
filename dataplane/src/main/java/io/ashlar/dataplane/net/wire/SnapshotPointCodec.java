package io.ashlar.dataplane.net.wire;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes snapshot points ({@link Cut}). Each consists of a snapshot id, an epoch and a
 * sequence number.
 */
final class SnapshotPointCodec {

    private static final int BYTES = 3 * Long.BYTES;

    private SnapshotPointCodec() {}

    static void put(FrameWriter out, Cut cut) {
        out.i64(cut.snapshot().value()).i64(cut.at().epoch()).i64(cut.at().seq());
    }

    static Cut takeOne(BodyReader body) {
        return new Cut(new SnapshotId(body.i64()), new Position(body.i64(), body.i64()));
    }

    /** Writes the count, then each snapshot point. */
    static void put(FrameWriter out, List<Cut> cuts) {
        out.i32(cuts.size());
        cuts.forEach(cut -> put(out, cut));
    }

    static List<Cut> take(BodyReader body) {
        int count = body.count(BYTES);
        List<Cut> cuts = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            cuts.add(takeOne(body));
        }
        return cuts;
    }
}
