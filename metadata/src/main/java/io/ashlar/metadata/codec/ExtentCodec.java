package io.ashlar.metadata.codec;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.LossHistory;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.proto.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Encodes and decodes the values that a volume has for each extent. A failover reads thousands of
 * them, which {@link RecordMapper} would do more slowly.
 */
final class ExtentCodec {

    private ExtentCodec() {}

    static Rows.ExtentRow encode(ExtentRow row) {
        Rows.ExtentRow.Builder p =
                Rows.ExtentRow.newBuilder()
                        .setId(row.id().value())
                        .setVolume(row.volume().value())
                        .setIndex(row.index())
                        .addAllMirrors(mirrors(row.mirrors()))
                        .addAllInSync(mirrors(row.inSync()))
                        .setSetVersion(row.setVersion())
                        .addAllHistory(each(row.history(), ExtentCodec::encode))
                        .setLossyActivations(row.lossyActivations())
                        .setLossesTold(row.lossesTold())
                        .addAllRetiring(mirrors(row.retiring()))
                        .setPlanVersion(row.planVersion())
                        .addAllRolledBack(mirrors(row.rolledBack()))
                        .setLossesRecorded(row.losses().count())
                        .addAllLossStarts(each(row.losses().starts(), ExtentCodec::encode))
                        .addAllToldPublications(row.losses().told());
        if (!row.flushed().equals(FlushedPosition.NONE)) {
            p.getFlushedBuilder().setEpoch(row.flushed().epoch()).setSeq(row.flushed().seq());
        }
        row.overrides()
                .forEach(made ->
                        p.addOverrides(RecordMapper.encode(made, Rows.OverrideRecord.class)));
        row.move().ifPresent(move -> p.setMove(RecordMapper.encode(move, Rows.MirrorMove.class)));
        return p.build();
    }

    static ExtentRow decode(Rows.ExtentRow p) {
        return new ExtentRow(
                new ExtentId(p.getId()),
                new VolumeId(p.getVolume()),
                p.getIndex(),
                mirrorIds(p.getMirrorsList()),
                mirrorIds(p.getInSyncList()),
                p.getSetVersion(),
                each(p.getHistoryList(), ExtentCodec::decode),
                p.getLossyActivations(),
                p.getLossesTold(),
                mirrorIds(p.getRetiringList()),
                p.getPlanVersion(),
                each(p.getOverridesList(), made -> RecordMapper.decode(made, OverrideRecord.class)),
                new FlushedPosition(p.getFlushed().getEpoch(), p.getFlushed().getSeq()),
                mirrorIds(p.getRolledBackList()),
                new LossHistory(
                        p.getLossesRecorded(),
                        each(p.getLossStartsList(), ExtentCodec::decode),
                        p.getToldPublicationsList()),
                p.hasMove()
                        ? Optional.of(RecordMapper.decode(p.getMove(), MirrorMove.class))
                        : Optional.empty());
    }

    private static Rows.EpochStart encode(EpochStart start) {
        return Rows.EpochStart.newBuilder()
                .setEpoch(start.epoch())
                .setFirstSeq(start.firstSeq())
                .build();
    }

    private static EpochStart decode(Rows.EpochStart p) {
        return new EpochStart(p.getEpoch(), p.getFirstSeq());
    }

    static Rows.LocationRow encode(LocationRow row) {
        return Rows.LocationRow.newBuilder()
                .setMirror(row.mirror().value())
                .setExtent(row.extent().value())
                .setServer(row.server().name())
                .setDevice(RowCodec.encode(row.device().value()))
                .build();
    }

    static LocationRow decode(Rows.LocationRow p) {
        return new LocationRow(
                new MirrorId(p.getMirror()),
                new ExtentId(p.getExtent()),
                new ServerId(p.getServer()),
                new DeviceId(RowCodec.decode(p.getDevice())));
    }

    static Rows.ExtentCut encode(ExtentCut point) {
        return Rows.ExtentCut.newBuilder()
                .setExtent(point.extent().value())
                .setEpoch(point.epoch())
                .setSeq(point.seq())
                .build();
    }

    static ExtentCut decode(Rows.ExtentCut p) {
        return new ExtentCut(new ExtentId(p.getExtent()), p.getEpoch(), p.getSeq());
    }

    static List<Long> mirrors(List<MirrorId> ids) {
        return each(ids, MirrorId::value);
    }

    static List<MirrorId> mirrorIds(List<Long> values) {
        return each(values, MirrorId::new);
    }

    /** Most lists are empty or short, so a stream would cost more than the conversion. */
    static <P, V> List<V> each(List<P> values, Function<P, V> convert) {
        if (values.isEmpty()) {
            return List.of();
        }
        List<V> converted = new ArrayList<>(values.size());
        for (P value : values) {
            converted.add(convert.apply(value));
        }
        return List.copyOf(converted);
    }
}
