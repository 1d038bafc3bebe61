package io.ashlar.metadata.codec;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentCuts;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.LossHistory;
import io.ashlar.metadata.model.NumberedSubsystems;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SparedIds;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.proto.Rows;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes table rows. An invalid row causes an {@link IllegalArgumentException}. */
public final class RowCodec {

    private RowCodec() {}

    /** Converts to protobuf. */
    public static Rows.VolumeRow encode(VolumeRow row) {
        Rows.VolumeRow.Builder p =
                Rows.VolumeRow.newBuilder()
                        .setId(row.id().value())
                        .setName(row.name())
                        .setSizeBytes(row.sizeBytes())
                        .setExtentBytes(row.extentBytes())
                        .setPolicy(IdCodec.policy(row.policy()))
                        .setLease(IdCodec.lease(row.lease()))
                        .setGrownIn(row.grownIn())
                        .setFlattening(row.flattening())
                        .setTrimmed(row.trimmed())
                        .addAllLabels(NamingCodec.encode(row.labels()))
                        .addAllFormerNames(row.formerNames())
                        .setDeleted(row.deleted());
        row.origin().ifPresent(origin -> p.setOrigin(encode(origin)));
        if (!row.publications().equals(Publications.NONE)) {
            p.setPublications(encode(row.publications()));
        }
        if (row.blockBytes() != VolumeRow.DEFAULT_BLOCK_BYTES) {
            p.setBlockBytes(row.blockBytes());
        }
        row.extents().forEach(e -> p.addExtents(e.value()));
        return p.build();
    }

    /** Converts from protobuf. */
    public static VolumeRow decode(Rows.VolumeRow p) {
        return new VolumeRow(
                new VolumeId(p.getId()),
                p.getName(),
                p.getSizeBytes(),
                p.getExtentBytes(),
                IdCodec.each(p.getExtentsList(), ExtentId::new),
                IdCodec.policy(p.getPolicy()),
                IdCodec.lease(p.getLease()),
                p.getGrownIn(),
                p.hasOrigin() ? Optional.of(decode(p.getOrigin())) : Optional.empty(),
                p.getDeleted(),
                decode(p.getPublications()),
                p.getFlattening(),
                p.getTrimmed(),
                p.getBlockBytes() == 0 ? VolumeRow.DEFAULT_BLOCK_BYTES : p.getBlockBytes(),
                NamingCodec.labels(p.getLabelsList()),
                p.getFormerNamesList());
    }

    static Rows.Publications encode(Publications all) {
        Rows.Publications.Builder p = Rows.Publications.newBuilder().setChanges(all.changes());
        for (Publications.Publication row : all.rows()) {
            p.addRowsBuilder()
                    .setNumber(row.number())
                    .setNode(NumberedSubsystems.storedNode(row))
                    .setReadOnly(row.readOnly())
                    .setShared(row.shared());
        }
        return p.build();
    }

    static Publications decode(Rows.Publications p) {
        return new Publications(
                p.getChanges(),
                IdCodec.each(
                        p.getRowsList(),
                        row ->
                                new Publications.Publication(
                                        row.getNumber(),
                                        row.getNode(),
                                        row.getReadOnly(),
                                        row.getShared())));
    }

    private static Rows.Origin encode(Origin origin) {
        return Rows.Origin.newBuilder()
                .setVolume(origin.volume().value())
                .setSnapshot(origin.snapshot().value())
                .setGeneration(origin.generation())
                .build();
    }

    private static Origin decode(Rows.Origin p) {
        return new Origin(
                new VolumeId(p.getVolume()), new SnapshotId(p.getSnapshot()), p.getGeneration());
    }

    /** Converts to protobuf. */
    public static Rows.ExtentRow encode(ExtentRow row) {
        Rows.ExtentRow.Builder p =
                Rows.ExtentRow.newBuilder()
                        .setId(row.id().value())
                        .setVolume(row.volume().value())
                        .setIndex(row.index())
                        .addAllMirrors(IdCodec.mirrors(row.mirrors()))
                        .addAllInSync(IdCodec.mirrors(row.inSync()))
                        .setSetVersion(row.setVersion())
                        .setLossyActivations(row.lossyActivations())
                        .setLossesTold(row.lossesTold())
                        .addAllRetiring(IdCodec.mirrors(row.retiring()))
                        .setPlanVersion(row.planVersion())
                        .addAllRolledBack(IdCodec.mirrors(row.rolledBack()));
        if (!row.flushed().equals(FlushedPosition.NONE)) {
            p.setFlushed(RollbackCodec.encode(row.flushed()));
        }
        row.history().forEach(start -> p.addHistory(encode(start)));
        p.setLossesRecorded(row.losses().count()).addAllToldPublications(row.losses().told());
        row.losses().starts().forEach(start -> p.addLossStarts(encode(start)));
        row.overrides().forEach(made -> p.addOverrides(encode(made)));
        row.move().ifPresent(move -> p.setMove(BalanceCodec.encode(move)));
        return p.build();
    }

    private static Rows.EpochStart encode(EpochStart start) {
        return Rows.EpochStart.newBuilder()
                .setEpoch(start.epoch())
                .setFirstSeq(start.firstSeq())
                .build();
    }

    private static List<EpochStart> epochStarts(List<Rows.EpochStart> starts) {
        return IdCodec.each(starts, p -> new EpochStart(p.getEpoch(), p.getFirstSeq()));
    }

    /** Converts from protobuf. */
    public static ExtentRow decode(Rows.ExtentRow p) {
        return new ExtentRow(
                new ExtentId(p.getId()),
                new VolumeId(p.getVolume()),
                p.getIndex(),
                IdCodec.mirrorIds(p.getMirrorsList()),
                IdCodec.mirrorIds(p.getInSyncList()),
                p.getSetVersion(),
                epochStarts(p.getHistoryList()),
                p.getLossyActivations(),
                p.getLossesTold(),
                IdCodec.mirrorIds(p.getRetiringList()),
                p.getPlanVersion(),
                IdCodec.each(p.getOverridesList(), RowCodec::decode),
                RollbackCodec.decode(p.getFlushed()),
                IdCodec.mirrorIds(p.getRolledBackList()),
                new LossHistory(
                        p.getLossesRecorded(),
                        epochStarts(p.getLossStartsList()),
                        p.getToldPublicationsList()),
                p.hasMove() ? Optional.of(BalanceCodec.decode(p.getMove())) : Optional.empty());
    }

    static Rows.OverrideRecord encode(OverrideRecord made) {
        return Rows.OverrideRecord.newBuilder()
                .setEpoch(made.epoch())
                .setSetVersion(made.setVersion())
                .addAllKept(IdCodec.mirrors(made.kept()))
                .addAllAbandoned(IdCodec.mirrors(made.abandoned()))
                .setOperator(made.operator())
                .setReason(made.reason())
                .setAtMillis(made.atMillis())
                .build();
    }

    static OverrideRecord decode(Rows.OverrideRecord p) {
        return new OverrideRecord(
                p.getEpoch(),
                p.getSetVersion(),
                IdCodec.mirrorIds(p.getKeptList()),
                IdCodec.mirrorIds(p.getAbandonedList()),
                p.getOperator(),
                p.getReason(),
                p.getAtMillis());
    }

    /** Converts to protobuf. */
    public static Rows.SnapshotRow encode(SnapshotRow row) {
        Rows.SnapshotRow.Builder p =
                Rows.SnapshotRow.newBuilder()
                        .setId(row.id().value())
                        .setVolume(row.volume().value())
                        .setName(row.name())
                        .setSizeBytes(row.sizeBytes())
                        .setAtMillis(row.atMillis())
                        .addAllCuts(
                                cuts(
                                        row.isAbridged()
                                                ? List.of(row.cuts().getFirst())
                                                : row.cuts()))
                        .setOmittedCuts(row.isAbridged() ? row.cuts().size() - 1 : 0)
                        .setHeirs(row.heirs())
                        .setDeleted(row.deleted());
        row.origin().ifPresent(origin -> p.setOrigin(encode(origin)));
        row.group().ifPresent(group -> p.setGroup(encode(group)));
        if (!row.publications().equals(Publications.NONE)) {
            p.setPublications(encode(row.publications()));
        }
        return p.setSchedule(row.schedule()).build();
    }

    private static Rows.SnapshotGroup encode(SnapshotGroup group) {
        return Rows.SnapshotGroup.newBuilder()
                .setFirst(group.first().value())
                .setSize(group.size())
                .setStage(encode(group.stage()))
                .setEpoch(group.epoch())
                .build();
    }

    private static SnapshotGroup decode(Rows.SnapshotGroup p) {
        return new SnapshotGroup(
                new SnapshotId(p.getFirst()), p.getSize(), decode(p.getStage()), p.getEpoch());
    }

    private static Rows.SnapshotStage encode(SnapshotGroup.Stage stage) {
        return switch (stage) {
            case PLANNED -> Rows.SnapshotStage.SNAPSHOT_STAGE_PLANNED;
            case READY -> Rows.SnapshotStage.SNAPSHOT_STAGE_READY;
            case HOLDING -> Rows.SnapshotStage.SNAPSHOT_STAGE_HOLDING;
            case CUT -> Rows.SnapshotStage.SNAPSHOT_STAGE_CUT;
            case TAKEN -> Rows.SnapshotStage.SNAPSHOT_STAGE_TAKEN;
        };
    }

    private static SnapshotGroup.Stage decode(Rows.SnapshotStage p) {
        return switch (p) {
            case SNAPSHOT_STAGE_PLANNED -> SnapshotGroup.Stage.PLANNED;
            case SNAPSHOT_STAGE_READY -> SnapshotGroup.Stage.READY;
            case SNAPSHOT_STAGE_HOLDING -> SnapshotGroup.Stage.HOLDING;
            case SNAPSHOT_STAGE_CUT -> SnapshotGroup.Stage.CUT;
            case SNAPSHOT_STAGE_TAKEN -> SnapshotGroup.Stage.TAKEN;
            case SNAPSHOT_STAGE_UNSPECIFIED, UNRECOGNIZED ->
                    throw Parsing.unknownKind("stage of a snapshot");
        };
    }

    /** Converts from protobuf. */
    public static SnapshotRow decode(Rows.SnapshotRow p) {
        List<ExtentCut> cuts = places(p.getCutsList());
        return new SnapshotRow(
                new SnapshotId(p.getId()),
                new VolumeId(p.getVolume()),
                p.getName(),
                p.getSizeBytes(),
                p.getAtMillis(),
                cuts.size() == 1 && p.getOmittedCuts() > 0
                        ? ExtentCuts.abridged(cuts.getFirst(), 1 + p.getOmittedCuts())
                        : cuts,
                p.hasOrigin() ? Optional.of(decode(p.getOrigin())) : Optional.empty(),
                p.getHeirs(),
                p.getDeleted(),
                p.hasGroup() ? Optional.of(decode(p.getGroup())) : Optional.empty(),
                p.getSchedule(),
                decode(p.getPublications()));
    }

    static List<Rows.ExtentCut> cuts(List<ExtentCut> cuts) {
        return cuts.stream()
                .map(cut ->
                        Rows.ExtentCut.newBuilder()
                                .setExtent(cut.extent().value())
                                .setEpoch(cut.epoch())
                                .setSeq(cut.seq())
                                .build())
                .toList();
    }

    static List<ExtentCut> places(List<Rows.ExtentCut> cuts) {
        return IdCodec.each(
                cuts, p -> new ExtentCut(new ExtentId(p.getExtent()), p.getEpoch(), p.getSeq()));
    }

    /** Converts to protobuf. */
    public static Rows.LocationRow encode(LocationRow row) {
        return Rows.LocationRow.newBuilder()
                .setMirror(row.mirror().value())
                .setExtent(row.extent().value())
                .setServer(row.server().name())
                .setDevice(IdCodec.device(row.device()))
                .build();
    }

    /** Converts from protobuf. */
    public static LocationRow decode(Rows.LocationRow p) {
        return new LocationRow(
                new MirrorId(p.getMirror()),
                new ExtentId(p.getExtent()),
                new ServerId(p.getServer()),
                IdCodec.device(p.getDevice()));
    }

    /** Converts to protobuf. */
    public static Rows.ServerRow encode(ServerRow row) {
        Rows.ServerRow.Builder p = Rows.ServerRow.newBuilder();
        row.maintenance().map(MaintenanceCodec::encode).ifPresent(p::setMaintenance);
        row.nvme().ifPresent(port -> p.setNvme(NvmeCodec.encode(port)));
        return p.setId(row.id().name())
                .setIdentity(IdCodec.uuid(row.identity()))
                .setZone(row.zone())
                .setPeerAddress(IdCodec.address(row.peerAddress()))
                .setNbdAddress(IdCodec.address(row.nbdAddress()))
                .setState(
                        switch (row.state()) {
                            case ALIVE -> Rows.ServerState.SERVER_STATE_ALIVE;
                            case EXPIRED -> Rows.ServerState.SERVER_STATE_EXPIRED;
                        })
                .setNonce(row.nonce())
                .setDraining(row.draining())
                .build();
    }

    /** Converts from protobuf. */
    public static ServerRow decode(Rows.ServerRow p) {
        return new ServerRow(
                new ServerId(p.getId()),
                IdCodec.uuid(p.getIdentity()),
                p.getZone(),
                IdCodec.address(p.getPeerAddress()),
                IdCodec.address(p.getNbdAddress()),
                switch (p.getState()) {
                    case SERVER_STATE_ALIVE -> ServerState.ALIVE;
                    case SERVER_STATE_EXPIRED -> ServerState.EXPIRED;
                    case SERVER_STATE_UNSPECIFIED, UNRECOGNIZED ->
                            throw Parsing.unknownKind("server state");
                },
                p.getNonce(),
                p.getDraining(),
                MaintenanceCodec.decode(p.hasMaintenance(), p.getMaintenance()),
                p.hasNvme() ? Optional.of(NvmeCodec.decode(p.getNvme())) : Optional.empty());
    }

    /** Converts to protobuf. */
    public static Rows.DeviceRow encode(DeviceRow row) {
        Rows.DeviceRow.Builder p =
                Rows.DeviceRow.newBuilder()
                        .setId(IdCodec.device(row.id()))
                        .setServer(row.server().name())
                        .setPath(row.path())
                        .setCapacityBytes(row.capacityBytes())
                        .setState(encode(row.state()))
                        .setDeviceClass(IdCodec.deviceClass(row.deviceClass()))
                        .setConfiguredClass(IdCodec.deviceClass(row.configuredClass()))
                        .setDraining(row.draining())
                        .setSlow(row.slow());
        if (!row.generation().equals(DeviceGeneration.NONE)) {
            p.setGeneration(RollbackCodec.encode(row.generation()));
        }
        return p.build();
    }

    /** Converts from protobuf. */
    public static DeviceRow decode(Rows.DeviceRow p) {
        return new DeviceRow(
                IdCodec.device(p.getId()),
                new ServerId(p.getServer()),
                p.getPath(),
                p.getCapacityBytes(),
                decode(p.getState()),
                RollbackCodec.decode(p.getGeneration()),
                IdCodec.deviceClass(p.getDeviceClass()),
                p.getDraining(),
                IdCodec.deviceClass(p.getConfiguredClass()),
                p.getSlow());
    }

    private static Rows.DeviceState encode(DeviceState state) {
        return switch (state) {
            case ONLINE -> Rows.DeviceState.DEVICE_STATE_ONLINE;
            case FAILED -> Rows.DeviceState.DEVICE_STATE_FAILED;
        };
    }

    private static DeviceState decode(Rows.DeviceState p) {
        return switch (p) {
            case DEVICE_STATE_ONLINE -> DeviceState.ONLINE;
            case DEVICE_STATE_FAILED -> DeviceState.FAILED;
            case DEVICE_STATE_UNSPECIFIED, UNRECOGNIZED ->
                    throw Parsing.unknownKind("device state");
        };
    }

    /** Converts to protobuf. */
    public static Rows.UsageRow encode(Usage row) {
        return Rows.UsageRow.newBuilder().setMirrors(row.mirrors()).setBytes(row.bytes()).build();
    }

    /** Converts from protobuf. */
    public static Usage decode(Rows.UsageRow p) {
        return new Usage(p.getMirrors(), p.getBytes());
    }

    /** Converts to protobuf. */
    public static Rows.ClusterRow encode(ClusterRow row) {
        Rows.ClusterRow.Builder p =
                Rows.ClusterRow.newBuilder()
                        .setNextVolume(row.next().nextVolume())
                        .setNextExtent(row.next().nextExtent())
                        .setNextMirror(row.next().nextMirror())
                        .setSnapshotsEnded(row.snapshotsEnded())
                        .setNextNvmeSlot(row.nextNvmeSlot())
                        .setRebuilt(row.rebuilt())
                        .setBalancerDisabled(!row.balancerEnabled());
        row.id().ifPresent(id -> p.setId(IdCodec.uuid(id.value())));
        if (!row.settings().equals(ClusterSettings.DEFAULT)) {
            p.setSettings(encode(row.settings()));
        }
        if (!row.spared().equals(SparedIds.NONE)) {
            p.setSpared(encode(row.spared()));
        }
        return p.build();
    }

    /** Converts from protobuf. */
    public static ClusterRow decode(Rows.ClusterRow p) {
        return new ClusterRow(
                p.hasId() ? Optional.of(IdCodec.cluster(p.getId())) : Optional.empty(),
                new Counters(p.getNextVolume(), p.getNextExtent(), p.getNextMirror()),
                decode(p.getSettings()),
                p.getSnapshotsEnded(),
                new SparedIds(
                        ranges(p.getSpared().getVolumesList()),
                        ranges(p.getSpared().getMirrorsList())),
                !p.getBalancerDisabled(),
                p.getNextNvmeSlot(),
                p.getRebuilt());
    }

    private static Rows.SparedIds encode(SparedIds spared) {
        return Rows.SparedIds.newBuilder()
                .addAllVolumes(encode(spared.volumes()))
                .addAllMirrors(encode(spared.mirrors()))
                .build();
    }

    static List<Rows.IdRange> encode(List<KnownIds.Range> ranges) {
        return ranges.stream()
                .map(range ->
                        Rows.IdRange.newBuilder()
                                .setFirst(range.first())
                                .setNext(range.next())
                                .build())
                .toList();
    }

    static List<KnownIds.Range> ranges(List<Rows.IdRange> ranges) {
        return ranges.stream()
                .map(range -> new KnownIds.Range(range.getFirst(), range.getNext()))
                .toList();
    }

    static Rows.Settings encode(ClusterSettings settings) {
        return Rows.Settings.newBuilder()
                .setCopyBytesPerSecond(settings.copyBytesPerSecond())
                .setRepairAfterNanos(settings.repairAfter().toNanos())
                .build();
    }

    static ClusterSettings decode(Rows.Settings p) {
        return new ClusterSettings(
                p.getCopyBytesPerSecond(),
                p.getRepairAfterNanos() == 0
                        ? ClusterSettings.DEFAULT.repairAfter()
                        : Duration.ofNanos(p.getRepairAfterNanos()));
    }
}
