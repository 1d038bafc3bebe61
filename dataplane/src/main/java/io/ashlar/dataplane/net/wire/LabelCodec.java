package io.ashlar.dataplane.net.wire;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Roster;
import io.ashlar.metadata.model.EpochStart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Encodes a mirror's metadata: the volume and extent that it belongs to (its label), the parent
 * snapshot if the volume is a clone (its lineage), and the in-sync set.
 */
final class LabelCodec {

    static final int MAX_NAME_BYTES = 1024;

    private LabelCodec() {}

    static void put(FrameWriter out, MirrorLabel label) {
        putUuid(out, label.cluster().value());
        out.i64(label.volume().value())
                .i64(label.volumeBytes())
                .i64(label.extent().value())
                .i64(label.extentBlocks())
                .i32(label.extentIndex())
                .text(label.volumeName(), MAX_NAME_BYTES);
        label.key()
                .ifPresent(key -> {
                    putUuid(out, key.id());
                    out.text(key.master().toString(), MAX_NAME_BYTES);
                    out.text(key.sealed(), MAX_NAME_BYTES);
                });
    }

    static MirrorLabel take(BodyReader body) {
        ClusterId cluster = new ClusterId(takeUuid(body));
        VolumeId volume = new VolumeId(body.i64());
        long volumeBytes = body.i64();
        ExtentId extent = new ExtentId(body.i64());
        long extentBlocks = body.i64();
        int extentIndex = body.i32();
        String name = body.text();
        Optional<WrappedKey> key =
                body.hasMore()
                        ? Optional.of(
                                new WrappedKey(
                                        takeUuid(body), MasterId.parse(body.text()), body.text()))
                        : Optional.empty();
        return new MirrorLabel(
                cluster,
                volume,
                name,
                volumeBytes,
                extent,
                extentIndex,
                extentBlocks,
                key,
                Optional.empty());
    }

    static void put(FrameWriter out, Lineage lineage) {
        out.i64(lineage.originVolume())
                .i64(lineage.originSnapshot())
                .i32(lineage.generation())
                .i64(lineage.lastSnapshot());
        if (lineage.knowsOriginCut()) {
            out.i32(lineage.originExtents())
                    .i64(lineage.originCut().epoch())
                    .i64(lineage.originCut().seq());
        }
    }

    static Lineage takeLineage(BodyReader body, boolean hasCut) {
        Lineage lineage = new Lineage(body.i64(), body.i64(), body.i32(), body.i64());
        return hasCut
                ? lineage.withOriginCut(body.i32(), new Position(body.i64(), body.i64()))
                : lineage;
    }

    static void putUuid(FrameWriter out, UUID uuid) {
        out.i64(uuid.getMostSignificantBits()).i64(uuid.getLeastSignificantBits());
    }

    static UUID takeUuid(BodyReader body) {
        return new UUID(body.i64(), body.i64());
    }

    static void put(FrameWriter out, Roster roster) {
        out.i64(roster.setVersion()).i32(roster.inSync().size());
        for (MirrorId mirror : roster.inSync()) {
            out.i64(mirror.value());
        }
        out.i32(roster.history().size());
        for (EpochStart start : roster.history()) {
            out.i64(start.epoch()).i64(start.firstSeq());
        }
    }

    static Roster takeRoster(BodyReader body) {
        long setVersion = body.i64();
        List<MirrorId> inSync = new ArrayList<>();
        for (long mirror : body.i64s(body.i32())) {
            inSync.add(new MirrorId(mirror));
        }
        int starts = body.count(2 * Long.BYTES);
        List<EpochStart> history = new ArrayList<>(starts);
        for (int i = 0; i < starts; i++) {
            history.add(new EpochStart(body.i64(), body.i64()));
        }
        return new Roster(setVersion, inSync, history);
    }
}
