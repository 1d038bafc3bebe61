package io.ashlar.metadata.codec;

import io.ashlar.common.api.Internal;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Hold;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.proto.internal.Rewrites;
import java.util.Optional;
import java.util.UUID;

/** Encodes and decodes the rows, commands, events and answers of holds on snapshots. */
@Internal
public final class HoldCodec {

    private HoldCodec() {}

    /** Converts to protobuf. */
    public static Rewrites.HoldRow encode(HoldRow row) {
        return Rewrites.HoldRow.newBuilder()
                .setId(row.id().toString())
                .setVolume(row.snapshot().volume().value())
                .setSnapshot(row.snapshot().snapshot().value())
                .setOwner(row.owner())
                .setUpdatedAtMillis(row.updatedAtMillis())
                .build();
    }

    /** Converts from protobuf. */
    public static HoldRow decode(Rewrites.HoldRow p) {
        return new HoldRow(
                UUID.fromString(p.getId()),
                new SnapshotKey(new VolumeId(p.getVolume()), new SnapshotId(p.getSnapshot())),
                p.getOwner(),
                p.getUpdatedAtMillis());
    }

    static Rewrites.HoldSet set(HoldRow row, boolean renewal) {
        return Rewrites.HoldSet.newBuilder().setRow(encode(row)).setRenewal(renewal).build();
    }

    static Command command(Rewrites.HoldSet p) {
        return new Command.HoldSnapshot(decode(p.getRow()), p.getRenewal());
    }

    static Event event(Rewrites.HoldSet p) {
        return new Event.SnapshotHeld(decode(p.getRow()), p.getRenewal());
    }

    static Rewrites.ListHolds encode(Query.ListHolds q) {
        Rewrites.ListHolds.Builder p = Rewrites.ListHolds.newBuilder();
        q.volume().ifPresent(volume -> p.setVolume(volume.value()));
        return p.build();
    }

    static Query decode(Rewrites.ListHolds p) {
        return new Query.ListHolds(
                p.hasVolume() ? Optional.of(new VolumeId(p.getVolume())) : Optional.empty());
    }

    static Rewrites.HoldList encode(Answer.Holds a) {
        Rewrites.HoldList.Builder p = Rewrites.HoldList.newBuilder();
        for (Hold hold : a.holds()) {
            p.addHoldsBuilder()
                    .setSnapshot(hold.snapshot())
                    .setKind(hold.kind().name())
                    .setId(hold.id())
                    .setOwner(hold.owner())
                    .setActive(hold.active());
        }
        return p.build();
    }

    static Answer decode(Rewrites.HoldList p) {
        return new Answer.Holds(p.getHoldsList().stream().map(HoldCodec::decode).toList());
    }

    private static Hold decode(Rewrites.Hold p) {
        return new Hold(
                p.getSnapshot(),
                Parsing.constant(Hold.Kind.values(), p.getKind(), "hold"),
                p.getId(),
                p.getOwner(),
                p.getActive());
    }
}
