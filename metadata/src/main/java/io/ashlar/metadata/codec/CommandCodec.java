package io.ashlar.metadata.codec;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.proto.Requests;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;

/** Encodes and decodes commands. */
public final class CommandCodec {

    private CommandCodec() {}

    /** Encodes a command. */
    public static byte[] toBytes(Command command) {
        return encode(command).toByteArray();
    }

    /**
     * Decodes a command.
     *
     * @throws io.ashlar.common.error.StorageException {@code CORRUPT}, or {@code WRONG_VERSION} for
     *     a command of a later version
     */
    public static Command fromBytes(ByteBuffer bytes) {
        return Parsing.parse("command", Requests.Command.parser(), bytes, CommandCodec::decode);
    }

    static Requests.Command encode(Command command) {
        Requests.Command.Builder p = Requests.Command.newBuilder();
        switch (command) {
            case Command.CreateVolume c -> p.setCreateVolume(createVolume(c));
            case Command.GrowVolume c ->
                    p.getGrowVolumeBuilder()
                            .setVolume(c.volume().value())
                            .setSizeBytes(c.sizeBytes());
            case Command.ConfigureVolume c ->
                    p.getConfigureVolumeBuilder()
                            .setVolume(c.volume().value())
                            .setExpected(IdCodec.policy(c.expected()))
                            .setNext(IdCodec.policy(c.next()));
            case Command.PlanSnapshots c -> p.setPlanSnapshots(SnapshotCodec.encode(c));
            case Command.SnapshotTaken c -> p.setSnapshotTaken(SnapshotCodec.encode(c));
            case Command.AdvanceSnapshot c -> p.setAdvanceSnapshot(SnapshotCodec.encode(c));
            case Command.GiveUpSnapshot c -> p.setGiveUpSnapshot(SnapshotCodec.encode(c));
            case Command.SetSchedule c -> p.setSetSchedule(ScheduleCodec.encode(c));
            case Command.SetJob c -> p.setSetJob(JobRequestCodec.encode(c));
            case Command.RemoveJob c -> p.setRemoveJob(JobRequestCodec.encode(c));
            case Command.RequestJob c -> p.setRequestJob(JobRequestCodec.encode(c));
            case Command.StartJob c -> p.setStartJob(JobRequestCodec.encode(c));
            case Command.EndJob c -> p.setEndJob(JobRequestCodec.encode(c));
            case Command.RecordBackup c -> p.setRecordBackup(JobRequestCodec.encode(c));
            case Command.RegisterRunner c -> p.setRegisterRunner(JobRequestCodec.encode(c));
            case Command.RemoveRunner c -> p.setRemoveRunner(JobRequestCodec.encode(c));
            case Command.RemoveSchedule c ->
                    p.getRemoveScheduleBuilder()
                            .setSchedule(c.schedule())
                            .setSnapshots(c.snapshots());
            case Command.FireSchedule c ->
                    p.getFireScheduleBuilder()
                            .setSchedule(c.schedule())
                            .setMoment(c.moment())
                            .setNow(c.now());
            case Command.ExpireSnapshot c ->
                    p.getExpireSnapshotBuilder()
                            .setVolume(c.volume().value())
                            .setSnapshot(c.snapshot().value())
                            .setDevice(c.device());
            case Command.CloneSnapshot c -> p.setCloneSnapshot(SnapshotCodec.encode(c));
            case Command.FlattenVolume c -> p.setFlattenVolume(c.volume().value());
            case Command.RecordTrimmed c -> p.setRecordTrimmed(c.volume().value());
            case Command.OriginCopied c ->
                    p.getOriginCopiedBuilder().setVolume(c.volume().value()).setEpoch(c.epoch());
            case Command.DeleteSnapshot c ->
                    p.getDeleteSnapshotBuilder().setVolume(c.volume()).setName(c.name());
            case Command.PublishVolume c ->
                    p.getPublishVolumeBuilder()
                            .setVolume(c.volume())
                            .setNode(c.node())
                            .setReadOnly(c.readOnly())
                            .setShared(c.shared());
            case Command.UnpublishVolume c ->
                    p.getUnpublishVolumeBuilder()
                            .setVolume(c.volume())
                            .setNode(c.node())
                            .setNumber(c.number());
            case Command.DeleteVolume c ->
                    p.getDeleteVolumeBuilder()
                            .setName(c.name())
                            .setForce(c.force())
                            .setSnapshots(c.snapshots())
                            .setKeepSnapshots(c.keepSnapshots())
                            .setExpected(c.expected().map(VolumeId::value).orElse(0L));
            case Command.RegisterServer c -> p.setRegisterServer(register(c));
            case Command.AdvertiseNvme c ->
                    p.setAdvertiseNvme(NvmeCodec.advertisement(c.process(), c.address()));
            case Command.SetDeviceSlow c ->
                    p.getSetDeviceSlowBuilder()
                            .setDevice(IdCodec.device(c.device()))
                            .setSlow(c.slow())
                            .setEvidence(c.evidence());
            case Command.ReportDevice c ->
                    p.getReportDeviceBuilder()
                            .setServer(c.server().name())
                            .setDevice(IdCodec.device(c.device()))
                            .setFailed(c.failed());
            case Command.RecordFlushes c ->
                    p.getRecordFlushesBuilder()
                            .addAllFlushes(RollbackCodec.encodeFlushes(c.flushes()));
            case Command.ReportRollback c ->
                    p.getReportRollbackBuilder()
                            .setProcess(IdCodec.holder(c.process()))
                            .setDevice(IdCodec.device(c.device()))
                            .addAllMirrors(RollbackCodec.encodeMirrors(c.mirrors()));
            case Command.AcquireLease c ->
                    p.getAcquireLeaseBuilder()
                            .setVolume(c.volume().value())
                            .setHolder(IdCodec.holder(c.holder()))
                            .setForce(c.force());
            case Command.ReleaseLease c ->
                    p.getReleaseLeaseBuilder()
                            .setVolume(c.volume().value())
                            .setHolder(IdCodec.holder(c.holder()))
                            .setEpoch(c.epoch());
            case Command.ChangeMembers c -> p.setChangeMembers(changes(c));
            case Command.ExpireServer c ->
                    p.getExpireServerBuilder().setServer(c.server().name()).setNonce(c.nonce());
            case Command.ReturnServer c ->
                    p.getReturnServerBuilder().setServer(c.server().name()).setNonce(c.nonce());
            case Command.OverrideInSync c -> p.setOverrideInSync(override(c));
            case Command.OverrideWithZeros c -> p.setOverrideWithZeros(override(c.override()));
            case Command.RelistMirror c -> p.setRelistMirror(RecoveryCodec.encode(c));
            case Command.FormCluster c ->
                    p.getFormClusterBuilder().setCluster(IdCodec.uuid(c.cluster().value()));
            case Command.EnterMaintenance c -> p.setEnterMaintenance(MaintenanceCodec.encode(c));
            case Command.ExitMaintenance c -> p.setExitMaintenance(c.server().name());
            case Command.ExpireMaintenance c -> p.setExpireMaintenance(MaintenanceCodec.encode(c));
            case Command.DrainServer c ->
                    p.getDrainServerBuilder()
                            .setServer(c.server().name())
                            .setDraining(c.draining());
            case Command.RemoveServer c -> p.getRemoveServerBuilder().setServer(c.server().name());
            case Command.SetDeviceClass c -> p.setSetDeviceClass(DeviceClassCodec.encode(c));
            case Command.RemoveDevice c ->
                    p.getRemoveDeviceBuilder()
                            .setServer(c.server().name())
                            .setDevice(IdCodec.device(c.device()));
            case Command.PlanMirrors c -> p.setPlanMirrors(plan(c));
            case Command.MoveMirrors c -> p.setMoveMirrors(BalanceCodec.encode(c));
            case Command.DrainDevice c -> p.setDrainDevice(BalanceCodec.encode(c));
            case Command.RenameVolume c -> p.setRenameVolume(NamingCodec.encode(c));
            case Command.SetLabels c -> p.setSetLabels(NamingCodec.encode(c));
            case Command.CreateToken c -> p.setCreateToken(TokenCodec.encode(c));
            case Command.RevokeToken c -> p.setRevokeToken(c.name());
            case Command.OnBehalf c -> p.setOnBehalf(TokenCodec.encode(c, encode(c.command())));
            case Command.RecordRequest c ->
                    p.getRecordRequestBuilder().setVolume(c.volume()).setText(c.text());
            case Command.StartOperation c -> p.setStartOperation(OperationCodec.encode(c));
            case Command.UpdateOperation c -> p.setUpdateOperation(OperationCodec.encode(c));
            case Command.StartRewrite c ->
                    p.setStartRewrite(
                            RewriteCodec.start(c.row(), c.publicationChanges(), c.force()));
            case Command.UpdateRewrite c ->
                    p.setUpdateRewrite(
                            RewriteCodec.update(c.volume(), c.attempt(), c.progress())
                                    .addAllRequired(c.required()));
            case Command.EndRewrite c ->
                    p.setEndRewrite(RewriteCodec.end(c.volume(), c.attempt(), c.end()));
            case Command.HoldSnapshot c -> p.setHoldSnapshot(HoldCodec.set(c.row(), c.renewal()));
            case Command.ReleaseHold c -> p.setReleaseHold(c.id().toString());
            case Command.SwitchBalancer c -> p.setSwitchBalancer(c.enabled());
            case Command.Configure c -> p.setConfigure(RowCodec.encode(c.settings()));
        }
        return p.build();
    }

    static Command decode(Requests.Command p) {
        return switch (p.getKindCase()) {
            case CREATE_VOLUME -> createVolume(p.getCreateVolume());
            case GROW_VOLUME ->
                    new Command.GrowVolume(
                            new VolumeId(p.getGrowVolume().getVolume()),
                            p.getGrowVolume().getSizeBytes());
            case CONFIGURE_VOLUME ->
                    new Command.ConfigureVolume(
                            new VolumeId(p.getConfigureVolume().getVolume()),
                            IdCodec.policy(p.getConfigureVolume().getExpected()),
                            IdCodec.policy(p.getConfigureVolume().getNext()));
            case PUBLISH_VOLUME ->
                    new Command.PublishVolume(
                            p.getPublishVolume().getVolume(),
                            p.getPublishVolume().getNode(),
                            p.getPublishVolume().getReadOnly(),
                            p.getPublishVolume().getShared());
            case UNPUBLISH_VOLUME ->
                    new Command.UnpublishVolume(
                            p.getUnpublishVolume().getVolume(),
                            p.getUnpublishVolume().getNode(),
                            p.getUnpublishVolume().getNumber());
            case DELETE_VOLUME ->
                    new Command.DeleteVolume(
                            p.getDeleteVolume().getName(),
                            p.getDeleteVolume().getForce(),
                            p.getDeleteVolume().getSnapshots(),
                            p.getDeleteVolume().getKeepSnapshots(),
                            Optional.of(p.getDeleteVolume().getExpected())
                                    .filter(id -> id != 0)
                                    .map(VolumeId::new));
            case PLAN_SNAPSHOTS -> SnapshotCodec.decode(p.getPlanSnapshots());
            case SNAPSHOT_TAKEN -> SnapshotCodec.decode(p.getSnapshotTaken());
            case ADVANCE_SNAPSHOT -> SnapshotCodec.decode(p.getAdvanceSnapshot());
            case GIVE_UP_SNAPSHOT -> SnapshotCodec.decode(p.getGiveUpSnapshot());
            case SET_SCHEDULE -> ScheduleCodec.decode(p.getSetSchedule());
            case SET_JOB -> JobRequestCodec.decode(p.getSetJob());
            case REMOVE_JOB -> JobRequestCodec.decode(p.getRemoveJob());
            case REQUEST_JOB -> JobRequestCodec.decode(p.getRequestJob());
            case START_JOB -> JobRequestCodec.decode(p.getStartJob());
            case END_JOB -> JobRequestCodec.decode(p.getEndJob());
            case RECORD_BACKUP -> JobRequestCodec.decode(p.getRecordBackup());
            case REGISTER_RUNNER -> JobRequestCodec.decode(p.getRegisterRunner());
            case REMOVE_RUNNER -> JobRequestCodec.decode(p.getRemoveRunner());
            case REMOVE_SCHEDULE ->
                    new Command.RemoveSchedule(
                            p.getRemoveSchedule().getSchedule(),
                            p.getRemoveSchedule().getSnapshots());
            case FIRE_SCHEDULE ->
                    new Command.FireSchedule(
                            p.getFireSchedule().getSchedule(),
                            p.getFireSchedule().getMoment(),
                            p.getFireSchedule().getNow());
            case EXPIRE_SNAPSHOT ->
                    new Command.ExpireSnapshot(
                            new VolumeId(p.getExpireSnapshot().getVolume()),
                            new SnapshotId(p.getExpireSnapshot().getSnapshot()),
                            p.getExpireSnapshot().getDevice());
            case CLONE_SNAPSHOT -> SnapshotCodec.decode(p.getCloneSnapshot());
            case FLATTEN_VOLUME -> new Command.FlattenVolume(new VolumeId(p.getFlattenVolume()));
            case RECORD_TRIMMED -> new Command.RecordTrimmed(new VolumeId(p.getRecordTrimmed()));
            case ORIGIN_COPIED ->
                    new Command.OriginCopied(
                            new VolumeId(p.getOriginCopied().getVolume()),
                            p.getOriginCopied().getEpoch());
            case DELETE_SNAPSHOT ->
                    new Command.DeleteSnapshot(
                            p.getDeleteSnapshot().getVolume(), p.getDeleteSnapshot().getName());
            case REGISTER_SERVER -> register(p.getRegisterServer());
            case ADVERTISE_NVME -> NvmeCodec.command(p.getAdvertiseNvme());
            case SET_DEVICE_SLOW ->
                    new Command.SetDeviceSlow(
                            IdCodec.device(p.getSetDeviceSlow().getDevice()),
                            p.getSetDeviceSlow().getSlow(),
                            p.getSetDeviceSlow().getEvidence());
            case REPORT_DEVICE ->
                    new Command.ReportDevice(
                            new ServerId(p.getReportDevice().getServer()),
                            IdCodec.device(p.getReportDevice().getDevice()),
                            p.getReportDevice().getFailed());
            case RECORD_FLUSHES ->
                    new Command.RecordFlushes(
                            RollbackCodec.decodeFlushes(p.getRecordFlushes().getFlushesList()));
            case REPORT_ROLLBACK ->
                    new Command.ReportRollback(
                            IdCodec.holder(p.getReportRollback().getProcess()),
                            IdCodec.device(p.getReportRollback().getDevice()),
                            RollbackCodec.decodeMirrors(p.getReportRollback().getMirrorsList()));
            case ACQUIRE_LEASE ->
                    new Command.AcquireLease(
                            new VolumeId(p.getAcquireLease().getVolume()),
                            IdCodec.holder(p.getAcquireLease().getHolder()),
                            p.getAcquireLease().getForce());
            case RELEASE_LEASE ->
                    new Command.ReleaseLease(
                            new VolumeId(p.getReleaseLease().getVolume()),
                            IdCodec.holder(p.getReleaseLease().getHolder()),
                            p.getReleaseLease().getEpoch());
            case CHANGE_MEMBERS ->
                    new Command.ChangeMembers(
                            p.getChangeMembers().getChangesList().stream()
                                    .map(MemberCodec::decode)
                                    .toList());
            case EXPIRE_SERVER ->
                    new Command.ExpireServer(
                            new ServerId(p.getExpireServer().getServer()),
                            p.getExpireServer().getNonce());
            case RETURN_SERVER ->
                    new Command.ReturnServer(
                            new ServerId(p.getReturnServer().getServer()),
                            p.getReturnServer().getNonce());
            case OVERRIDE_IN_SYNC -> override(p.getOverrideInSync());
            case OVERRIDE_WITH_ZEROS ->
                    new Command.OverrideWithZeros(override(p.getOverrideWithZeros()));
            case RELIST_MIRROR -> RecoveryCodec.decode(p.getRelistMirror());
            case FORM_CLUSTER ->
                    new Command.FormCluster(IdCodec.cluster(p.getFormCluster().getCluster()));
            case ENTER_MAINTENANCE -> MaintenanceCodec.decode(p.getEnterMaintenance());
            case EXIT_MAINTENANCE ->
                    new Command.ExitMaintenance(new ServerId(p.getExitMaintenance()));
            case EXPIRE_MAINTENANCE -> MaintenanceCodec.decode(p.getExpireMaintenance());
            case DRAIN_SERVER ->
                    new Command.DrainServer(
                            new ServerId(p.getDrainServer().getServer()),
                            p.getDrainServer().getDraining());
            case REMOVE_SERVER ->
                    new Command.RemoveServer(new ServerId(p.getRemoveServer().getServer()));
            case SET_DEVICE_CLASS -> DeviceClassCodec.command(p.getSetDeviceClass());
            case REMOVE_DEVICE ->
                    new Command.RemoveDevice(
                            new ServerId(p.getRemoveDevice().getServer()),
                            IdCodec.device(p.getRemoveDevice().getDevice()));
            case PLAN_MIRRORS -> plan(p.getPlanMirrors());
            case MOVE_MIRRORS -> BalanceCodec.decode(p.getMoveMirrors());
            case DRAIN_DEVICE -> BalanceCodec.decode(p.getDrainDevice());
            case RENAME_VOLUME -> NamingCodec.decode(p.getRenameVolume());
            case SET_LABELS -> NamingCodec.decode(p.getSetLabels());
            case CREATE_TOKEN -> TokenCodec.decode(p.getCreateToken());
            case REVOKE_TOKEN -> new Command.RevokeToken(p.getRevokeToken());
            case ON_BEHALF ->
                    TokenCodec.decode(p.getOnBehalf(), decode(p.getOnBehalf().getCommand()));
            case RECORD_REQUEST ->
                    new Command.RecordRequest(
                            p.getRecordRequest().getVolume(), p.getRecordRequest().getText());
            case START_OPERATION -> OperationCodec.decode(p.getStartOperation());
            case UPDATE_OPERATION -> OperationCodec.command(p.getUpdateOperation());
            case START_REWRITE -> RewriteCodec.command(p.getStartRewrite());
            case UPDATE_REWRITE -> RewriteCodec.command(p.getUpdateRewrite());
            case END_REWRITE -> RewriteCodec.command(p.getEndRewrite());
            case HOLD_SNAPSHOT -> HoldCodec.command(p.getHoldSnapshot());
            case RELEASE_HOLD -> new Command.ReleaseHold(UUID.fromString(p.getReleaseHold()));
            case SWITCH_BALANCER -> new Command.SwitchBalancer(p.getSwitchBalancer());
            case CONFIGURE -> new Command.Configure(RowCodec.decode(p.getConfigure()));
            case KIND_NOT_SET -> throw Parsing.unknownKind("command");
        };
    }

    private static Requests.CreateVolume createVolume(Command.CreateVolume c) {
        Requests.CreateVolume.Builder p =
                Requests.CreateVolume.newBuilder()
                        .setRequest(IdCodec.uuid(c.request()))
                        .setName(c.name())
                        .setSizeBytes(c.sizeBytes())
                        .setExtentBytes(c.extentBytes())
                        .setPolicy(IdCodec.policy(c.policy()))
                        .addAllLabels(NamingCodec.encode(c.labels()));
        if (c.blockBytes() != VolumeRow.DEFAULT_BLOCK_BYTES) {
            p.setBlockBytes(c.blockBytes());
        }
        return p.build();
    }

    private static Command createVolume(Requests.CreateVolume p) {
        return new Command.CreateVolume(
                IdCodec.uuid(p.getRequest()),
                p.getName(),
                p.getSizeBytes(),
                p.getExtentBytes(),
                IdCodec.policy(p.getPolicy()),
                p.hasBlockBytes() ? p.getBlockBytes() : VolumeRow.DEFAULT_BLOCK_BYTES,
                NamingCodec.labels(p.getLabelsList()));
    }

    private static Requests.RegisterServer register(Command.RegisterServer c) {
        Requests.RegisterServer.Builder p =
                Requests.RegisterServer.newBuilder()
                        .setServer(c.server().name())
                        .setIdentity(IdCodec.uuid(c.identity()))
                        .setNonce(c.nonce())
                        .setZone(c.zone())
                        .setPeerAddress(IdCodec.address(c.peerAddress()))
                        .setNbdAddress(IdCodec.address(c.nbdAddress()));
        for (Command.OfferedDevice d : c.devices()) {
            Requests.OfferedDevice.Builder device =
                    p.addDevicesBuilder()
                            .setId(IdCodec.device(d.id()))
                            .setPath(d.path())
                            .setCapacityBytes(d.capacityBytes());
            if (!d.generation().equals(DeviceGeneration.NONE)) {
                device.setGeneration(RollbackCodec.encode(d.generation()));
            }
        }
        return p.build();
    }

    private static Command register(Requests.RegisterServer p) {
        return new Command.RegisterServer(
                new ServerId(p.getServer()),
                IdCodec.uuid(p.getIdentity()),
                p.getNonce(),
                p.getZone(),
                IdCodec.address(p.getPeerAddress()),
                IdCodec.address(p.getNbdAddress()),
                p.getDevicesList().stream()
                        .map(d ->
                                new Command.OfferedDevice(
                                        IdCodec.device(d.getId()),
                                        d.getPath(),
                                        d.getCapacityBytes(),
                                        RollbackCodec.decode(d.getGeneration())))
                        .toList());
    }

    private static Requests.ChangeMembers changes(Command.ChangeMembers c) {
        Requests.ChangeMembers.Builder p = Requests.ChangeMembers.newBuilder();
        c.changes().forEach(change -> p.addChanges(MemberCodec.encode(change)));
        return p.build();
    }

    private static Requests.OverrideInSync override(Command.OverrideInSync c) {
        return Requests.OverrideInSync.newBuilder()
                .setExtent(c.extent().value())
                .setSetVersion(c.setVersion())
                .setMirror(c.mirror().value())
                .setOperator(c.operator())
                .setReason(c.reason())
                .setAtMillis(c.atMillis())
                .build();
    }

    private static Command.OverrideInSync override(Requests.OverrideInSync p) {
        return new Command.OverrideInSync(
                new ExtentId(p.getExtent()),
                p.getSetVersion(),
                new MirrorId(p.getMirror()),
                p.getOperator(),
                p.getReason(),
                p.getAtMillis());
    }

    private static Requests.PlanMirrors plan(Command.PlanMirrors c) {
        Requests.PlanMirrors.Builder p =
                Requests.PlanMirrors.newBuilder()
                        .setExtent(c.extent().value())
                        .setPlanVersion(c.planVersion())
                        .addAllMirrors(IdCodec.mirrors(c.mirrors()))
                        .addAllRetiring(IdCodec.mirrors(c.retiring()));
        c.addOn().ifPresent(device -> p.setAddOn(IdCodec.device(device)));
        return p.build();
    }

    private static Command plan(Requests.PlanMirrors p) {
        return new Command.PlanMirrors(
                new ExtentId(p.getExtent()),
                p.getPlanVersion(),
                IdCodec.mirrorIds(p.getMirrorsList()),
                IdCodec.mirrorIds(p.getRetiringList()),
                p.hasAddOn() ? Optional.of(IdCodec.device(p.getAddOn())) : Optional.empty());
    }
}
