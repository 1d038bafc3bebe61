package io.ashlar.metadata.codec;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.proto.Rows;
import java.util.List;

/** Encodes and decodes the move in the row of an extent. */
final class BalanceCodec {

    private BalanceCodec() {}

    /** A reason that only a later version knows is treated as an operator's request. */
    static MirrorMove.Reason reason(int ordinal) {
        List<MirrorMove.Reason> known = List.of(MirrorMove.Reason.values());
        return ordinal >= 0 && ordinal < known.size()
                ? known.get(ordinal)
                : MirrorMove.Reason.OPERATOR;
    }

    static int number(MirrorMove.Reason reason) {
        return List.of(MirrorMove.Reason.values()).indexOf(reason);
    }

    static Rows.MirrorMove encode(MirrorMove move) {
        return Rows.MirrorMove.newBuilder()
                .setFrom(move.from().value())
                .setTo(move.to().value())
                .setReason(number(move.reason()))
                .setBytes(move.bytes())
                .build();
    }

    static MirrorMove decode(Rows.MirrorMove p) {
        return new MirrorMove(
                new MirrorId(p.getFrom()),
                new MirrorId(p.getTo()),
                reason(p.getReason()),
                p.getBytes());
    }
}
