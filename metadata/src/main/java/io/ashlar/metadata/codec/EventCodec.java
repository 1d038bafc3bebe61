package io.ashlar.metadata.codec;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.LeaseBasis;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.proto.Events;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.UUID;

/** Encodes and decodes the events in the Raft log. */
public final class EventCodec {

    private EventCodec() {}

    /** Encodes an event as a log entry. */
    public static byte[] toBytes(Event event) {
        return encode(event).toByteArray();
    }

    /**
     * Decodes the event of a log entry.
     *
     * @throws io.ashlar.common.error.StorageException {@code CORRUPT}, or {@code WRONG_VERSION} for
     *     an event of a later version
     */
    public static Event fromBytes(ByteBuffer bytes) {
        return Parsing.parse("event", Events.Event.parser(), bytes, EventCodec::decode);
    }

    /** Encodes an event as a log entry, with its timestamp and renumbering flag. */
    public static byte[] toBytes(Stamped stamped) {
        return encodeStamped(stamped).toByteArray();
    }

    static Events.Event encodeStamped(Stamped stamped) {
        Events.Event event = encode(stamped.event());
        Events.Event.Builder p =
                stamped.renumbered()
                        ? Events.Event.newBuilder().setRenumbered(event)
                        : event.toBuilder();
        return p.setAtMillis(stamped.atMillis()).build();
    }

    static Stamped decodeStamped(Events.Event p) {
        return p.hasRenumbered()
                ? new Stamped(decode(p.getRenumbered()), p.getAtMillis(), true)
                : new Stamped(decode(p), p.getAtMillis());
    }

    private static Events.Event encode(Event event) {
        Events.Event.Builder p = Events.Event.newBuilder();
        switch (event) {
            case Event.ClusterFormed e ->
                    p.getClusterFormedBuilder().setCluster(IdCodec.uuid(e.cluster().value()));
            case Event.ServerRegistered e -> p.setServerRegistered(registered(e));
            case Event.DeviceSlowChanged e ->
                    p.getDeviceSlowChangedBuilder()
                            .setDevice(IdCodec.device(e.device()))
                            .setSlow(e.slow())
                            .setEvidence(e.evidence());
            case Event.DeviceReported e ->
                    p.getDeviceReportedBuilder()
                            .setServer(e.server().name())
                            .setDevice(IdCodec.device(e.device()))
                            .setState(RowCodec.encode(e.state()));
            case Event.ServerExpired e ->
                    p.getServerExpiredBuilder().setServer(e.server().name()).setNonce(e.nonce());
            case Event.ServerReturned e ->
                    p.getServerReturnedBuilder().setServer(e.server().name()).setNonce(e.nonce());
            case Event.VolumeCreated e -> p.setVolumeCreated(created(e));
            case Event.VolumeGrown e -> p.setVolumeGrown(grown(e));
            case Event.VolumePublished e ->
                    p.getVolumePublishedBuilder()
                            .setVolume(e.volume().value())
                            .setNext(RowCodec.encode(e.next()));
            case Event.SnapshotPublished e -> p.setSnapshotPublished(NvmeCodec.encode(e));
            case Event.NvmeAdvertised e ->
                    p.setNvmeAdvertised(NvmeCodec.advertisement(e.process(), e.address()));
            case Event.VolumeConfigured e ->
                    p.getVolumeConfiguredBuilder()
                            .setVolume(e.volume().value())
                            .setExpected(IdCodec.policy(e.expected()))
                            .setNext(IdCodec.policy(e.next()));
            case Event.VolumeDeleted e ->
                    p.getVolumeDeletedBuilder()
                            .setVolume(e.volume().value())
                            .setLease(IdCodec.lease(e.expected()))
                            .setSnapshots(e.snapshots())
                            .setKeepSnapshots(e.keepSnapshots())
                            .setName(e.name());
            case Event.SnapshotsPlanned e -> p.setSnapshotsPlanned(SnapshotCodec.encode(e));
            case Event.SnapshotTaken e -> p.setSnapshotTaken(SnapshotCodec.encode(e));
            case Event.SnapshotAdvanced e -> p.setSnapshotAdvanced(SnapshotCodec.encode(e));
            case Event.SnapshotGivenUp e -> p.setSnapshotGivenUp(SnapshotCodec.encode(e));
            case Event.ScheduleSet e -> p.setScheduleSet(ScheduleCodec.encode(e));
            case Event.ScheduleRemoved e ->
                    p.getScheduleRemovedBuilder()
                            .setSchedule(e.schedule())
                            .setSnapshots(e.snapshots());
            case Event.ScheduleFired e -> p.setScheduleFired(ScheduleCodec.encode(e));
            case Event.JobSet e -> p.setJobSet(JobEventCodec.encode(e));
            case Event.JobRemoved e -> p.setJobRemoved(JobEventCodec.encode(e));
            case Event.JobRequested e -> p.setJobRequested(JobEventCodec.encode(e));
            case Event.JobStarted e -> p.setJobStarted(JobEventCodec.encode(e));
            case Event.JobNotStarted e -> p.setJobNotStarted(JobEventCodec.encode(e));
            case Event.JobEnded e -> p.setJobEnded(JobEventCodec.encode(e));
            case Event.BackupRecorded e -> p.setBackupRecorded(JobEventCodec.encode(e));
            case Event.RunnerRegistered e -> p.setRunnerRegistered(JobEventCodec.encode(e));
            case Event.RunnerRemoved e -> p.setRunnerRemoved(JobEventCodec.encode(e));
            case Event.ScheduleFailed e ->
                    p.getScheduleFailedBuilder()
                            .setSchedule(e.schedule())
                            .setMoment(e.moment())
                            .setReason(e.reason());
            case Event.SnapshotExpired e ->
                    p.getSnapshotExpiredBuilder()
                            .setVolume(e.volume().value())
                            .setSnapshot(e.snapshot().value())
                            .setDevice(e.device());
            case Event.FlattenRequested e -> p.setFlattenRequested(e.volume().value());
            case Event.VolumeTrimmed e -> p.setVolumeTrimmed(e.volume().value());
            case Event.OriginLeft e ->
                    p.getOriginLeftBuilder().setVolume(e.volume().value()).setEpoch(e.epoch());
            case Event.SnapshotDeleted e ->
                    p.getSnapshotDeletedBuilder()
                            .setVolume(e.volume().value())
                            .setSnapshot(e.snapshot().value());
            case Event.LeaseGranted e ->
                    p.getLeaseGrantedBuilder()
                            .setVolume(e.volume().value())
                            .setPreviousEpoch(e.previousEpoch())
                            .setHolder(IdCodec.holder(e.holder()))
                            .setBasis(encode(e.basis()));
            case Event.LeaseReleased e ->
                    p.getLeaseReleasedBuilder()
                            .setVolume(e.volume().value())
                            .setEpoch(e.epoch())
                            .setHolder(IdCodec.holder(e.holder()));
            case Event.MembersChanged e ->
                    p.getMembersChangedBuilder()
                            .addAllChanges(e.changes().stream().map(MemberCodec::encode).toList());
            case Event.FlushesRecorded e ->
                    p.getMembersChangedBuilder()
                            .addAllFlushes(RollbackCodec.encodeFlushes(e.flushes()));
            case Event.MirrorsRolledBack e ->
                    p.getMirrorsRolledBackBuilder()
                            .setDevice(IdCodec.device(e.device()))
                            .addAllMirrors(RollbackCodec.encodeMirrors(e.mirrors()));
            case Event.MirrorsPlanned e -> p.setMirrorsPlanned(planned(e));
            case Event.MovesStarted e -> p.setMovesStarted(BalanceCodec.encode(e));
            case Event.DeviceDraining e -> p.setDeviceDraining(BalanceCodec.encode(e));
            case Event.BalancerSwitched e -> p.setBalancerSwitched(e.enabled());
            case Event.Overridden e ->
                    p.getOverriddenBuilder()
                            .setVolume(e.volume().value())
                            .setExtent(e.extent().value())
                            .setLease(IdCodec.lease(e.expected()))
                            .setMade(RowCodec.encode(e.made()));
            case Event.MaintenanceChanged e -> p.setMaintenanceChanged(MaintenanceCodec.encode(e));
            case Event.ServerDraining e ->
                    p.getServerDrainingBuilder()
                            .setServer(e.server().name())
                            .setDraining(e.draining());
            case Event.ServerRemoved e ->
                    p.getServerRemovedBuilder().setServer(e.server().name()).setNonce(e.nonce());
            case Event.DeviceClassSet e -> p.setDeviceClassSet(DeviceClassCodec.encode(e));
            case Event.DeviceRemoved e ->
                    p.getDeviceRemovedBuilder()
                            .setServer(e.server().name())
                            .setDevice(IdCodec.device(e.device()));
            case Event.VolumeRenamed e -> p.setVolumeRenamed(NamingCodec.encode(e));
            case Event.VolumeLabelled e -> p.setVolumeLabelled(NamingCodec.encode(e));
            case Event.TokenCreated e -> p.setTokenCreated(TokenCodec.encode(e.token()));
            case Event.TokenRevoked e -> p.setTokenRevoked(e.token());
            case Event.Delegated e -> p.setDelegated(TokenCodec.encode(e, encode(e.change())));
            case Event.RequestRecorded e -> p.setRequestRecorded(TokenCodec.encode(e.result()));
            case Event.OperationStarted e ->
                    p.setOperationStarted(OperationCodec.encode(e.operation()));
            case Event.OperationUpdated e -> p.setOperationUpdated(OperationCodec.encode(e));
            case Event.RewriteStarted e ->
                    p.setRewriteStarted(RewriteCodec.start(e.row(), e.publicationChanges(), false));
            case Event.RewriteUpdated e ->
                    p.setRewriteUpdated(
                            RewriteCodec.update(e.volume(), e.attempt(), e.progress())
                                    .setAtMillis(e.atMillis()));
            case Event.RewriteEnded e ->
                    p.setRewriteEnded(RewriteCodec.end(e.volume(), e.attempt(), e.end()));
            case Event.SnapshotHeld e -> p.setSnapshotHeld(HoldCodec.set(e.row(), e.renewal()));
            case Event.HoldReleased e -> p.setHoldReleased(e.id().toString());
            case Event.SettingsChanged e -> p.setSettingsChanged(RowCodec.encode(e.settings()));
        }
        return p.build();
    }

    private static Event decode(Events.Event p) {
        return switch (p.getKindCase()) {
            case CLUSTER_FORMED ->
                    new Event.ClusterFormed(IdCodec.cluster(p.getClusterFormed().getCluster()));
            case SERVER_REGISTERED -> registered(p.getServerRegistered());
            case DEVICE_SLOW_CHANGED ->
                    new Event.DeviceSlowChanged(
                            IdCodec.device(p.getDeviceSlowChanged().getDevice()),
                            p.getDeviceSlowChanged().getSlow(),
                            p.getDeviceSlowChanged().getEvidence());
            case DEVICE_REPORTED ->
                    new Event.DeviceReported(
                            new ServerId(p.getDeviceReported().getServer()),
                            IdCodec.device(p.getDeviceReported().getDevice()),
                            RowCodec.decode(p.getDeviceReported().getState()));
            case SERVER_EXPIRED ->
                    new Event.ServerExpired(
                            new ServerId(p.getServerExpired().getServer()),
                            p.getServerExpired().getNonce());
            case SERVER_RETURNED ->
                    new Event.ServerReturned(
                            new ServerId(p.getServerReturned().getServer()),
                            p.getServerReturned().getNonce());
            case VOLUME_CREATED -> created(p.getVolumeCreated());
            case VOLUME_GROWN -> grown(p.getVolumeGrown());
            case VOLUME_PUBLISHED ->
                    new Event.VolumePublished(
                            new VolumeId(p.getVolumePublished().getVolume()),
                            RowCodec.decode(p.getVolumePublished().getNext()));
            case SNAPSHOT_PUBLISHED -> NvmeCodec.decode(p.getSnapshotPublished());
            case NVME_ADVERTISED -> NvmeCodec.event(p.getNvmeAdvertised());
            case VOLUME_CONFIGURED ->
                    new Event.VolumeConfigured(
                            new VolumeId(p.getVolumeConfigured().getVolume()),
                            IdCodec.policy(p.getVolumeConfigured().getExpected()),
                            IdCodec.policy(p.getVolumeConfigured().getNext()));
            case VOLUME_DELETED ->
                    new Event.VolumeDeleted(
                            new VolumeId(p.getVolumeDeleted().getVolume()),
                            IdCodec.lease(p.getVolumeDeleted().getLease()),
                            p.getVolumeDeleted().getSnapshots(),
                            p.getVolumeDeleted().getKeepSnapshots(),
                            p.getVolumeDeleted().getName());
            case SNAPSHOTS_PLANNED -> SnapshotCodec.decode(p.getSnapshotsPlanned());
            case SNAPSHOT_TAKEN -> SnapshotCodec.decode(p.getSnapshotTaken());
            case SNAPSHOT_ADVANCED -> SnapshotCodec.decode(p.getSnapshotAdvanced());
            case SNAPSHOT_GIVEN_UP -> SnapshotCodec.decode(p.getSnapshotGivenUp());
            case SCHEDULE_SET -> ScheduleCodec.decode(p.getScheduleSet());
            case SCHEDULE_REMOVED ->
                    new Event.ScheduleRemoved(
                            p.getScheduleRemoved().getSchedule(),
                            p.getScheduleRemoved().getSnapshots());
            case SCHEDULE_FIRED -> ScheduleCodec.decode(p.getScheduleFired());
            case SCHEDULE_FAILED ->
                    new Event.ScheduleFailed(
                            p.getScheduleFailed().getSchedule(),
                            p.getScheduleFailed().getMoment(),
                            p.getScheduleFailed().getReason());
            case SNAPSHOT_EXPIRED -> ScheduleCodec.decode(p.getSnapshotExpired());
            case JOB_SET -> JobEventCodec.decode(p.getJobSet());
            case JOB_REMOVED -> JobEventCodec.decode(p.getJobRemoved());
            case JOB_REQUESTED -> JobEventCodec.decode(p.getJobRequested());
            case JOB_STARTED -> JobEventCodec.decode(p.getJobStarted());
            case JOB_NOT_STARTED -> JobEventCodec.decode(p.getJobNotStarted());
            case JOB_ENDED -> JobEventCodec.decode(p.getJobEnded());
            case BACKUP_RECORDED -> JobEventCodec.decode(p.getBackupRecorded());
            case RUNNER_REGISTERED -> JobEventCodec.decode(p.getRunnerRegistered());
            case RUNNER_REMOVED -> JobEventCodec.decode(p.getRunnerRemoved());
            case FLATTEN_REQUESTED ->
                    new Event.FlattenRequested(new VolumeId(p.getFlattenRequested()));
            case VOLUME_TRIMMED -> new Event.VolumeTrimmed(new VolumeId(p.getVolumeTrimmed()));
            case ORIGIN_LEFT ->
                    new Event.OriginLeft(
                            new VolumeId(p.getOriginLeft().getVolume()),
                            p.getOriginLeft().getEpoch());
            case SNAPSHOT_DELETED ->
                    new Event.SnapshotDeleted(
                            new VolumeId(p.getSnapshotDeleted().getVolume()),
                            new SnapshotId(p.getSnapshotDeleted().getSnapshot()));
            case LEASE_GRANTED ->
                    new Event.LeaseGranted(
                            new VolumeId(p.getLeaseGranted().getVolume()),
                            p.getLeaseGranted().getPreviousEpoch(),
                            IdCodec.holder(p.getLeaseGranted().getHolder()),
                            decode(p.getLeaseGranted().getBasis()));
            case LEASE_RELEASED ->
                    new Event.LeaseReleased(
                            new VolumeId(p.getLeaseReleased().getVolume()),
                            IdCodec.holder(p.getLeaseReleased().getHolder()),
                            p.getLeaseReleased().getEpoch());
            case MEMBERS_CHANGED -> membersChanged(p.getMembersChanged());
            case MIRRORS_ROLLED_BACK ->
                    new Event.MirrorsRolledBack(
                            IdCodec.device(p.getMirrorsRolledBack().getDevice()),
                            RollbackCodec.decodeMirrors(p.getMirrorsRolledBack().getMirrorsList()));
            case MIRRORS_PLANNED -> planned(p.getMirrorsPlanned());
            case MOVES_STARTED -> BalanceCodec.decode(p.getMovesStarted());
            case DEVICE_DRAINING -> BalanceCodec.decode(p.getDeviceDraining());
            case BALANCER_SWITCHED -> new Event.BalancerSwitched(p.getBalancerSwitched());
            case OVERRIDDEN ->
                    new Event.Overridden(
                            new VolumeId(p.getOverridden().getVolume()),
                            new ExtentId(p.getOverridden().getExtent()),
                            IdCodec.lease(p.getOverridden().getLease()),
                            RowCodec.decode(p.getOverridden().getMade()));
            case MAINTENANCE_CHANGED -> MaintenanceCodec.decode(p.getMaintenanceChanged());
            case SERVER_DRAINING ->
                    new Event.ServerDraining(
                            new ServerId(p.getServerDraining().getServer()),
                            p.getServerDraining().getDraining());
            case SERVER_REMOVED ->
                    new Event.ServerRemoved(
                            new ServerId(p.getServerRemoved().getServer()),
                            p.getServerRemoved().getNonce());
            case DEVICE_CLASS_SET -> DeviceClassCodec.event(p.getDeviceClassSet());
            case DEVICE_REMOVED ->
                    new Event.DeviceRemoved(
                            new ServerId(p.getDeviceRemoved().getServer()),
                            IdCodec.device(p.getDeviceRemoved().getDevice()));
            case SETTINGS_CHANGED ->
                    new Event.SettingsChanged(RowCodec.decode(p.getSettingsChanged()));
            case VOLUME_RENAMED -> NamingCodec.decode(p.getVolumeRenamed());
            case VOLUME_LABELLED -> NamingCodec.decode(p.getVolumeLabelled());
            case TOKEN_CREATED -> new Event.TokenCreated(TokenCodec.decode(p.getTokenCreated()));
            case TOKEN_REVOKED -> new Event.TokenRevoked(p.getTokenRevoked());
            case DELEGATED ->
                    TokenCodec.decode(p.getDelegated(), decode(p.getDelegated().getChange()));
            case REQUEST_RECORDED ->
                    new Event.RequestRecorded(TokenCodec.decode(p.getRequestRecorded()));
            case OPERATION_STARTED ->
                    new Event.OperationStarted(OperationCodec.decode(p.getOperationStarted()));
            case OPERATION_UPDATED -> OperationCodec.event(p.getOperationUpdated());
            case REWRITE_STARTED -> RewriteCodec.event(p.getRewriteStarted());
            case REWRITE_UPDATED -> RewriteCodec.event(p.getRewriteUpdated());
            case REWRITE_ENDED -> RewriteCodec.event(p.getRewriteEnded());
            case SNAPSHOT_HELD -> HoldCodec.event(p.getSnapshotHeld());
            case HOLD_RELEASED -> new Event.HoldReleased(UUID.fromString(p.getHoldReleased()));
            case RENUMBERED, KIND_NOT_SET -> throw Parsing.unknownKind("event");
        };
    }

    private static Events.ServerRegistered registered(Event.ServerRegistered e) {
        Events.ServerRegistered.Builder p =
                Events.ServerRegistered.newBuilder().setServer(RowCodec.encode(e.server()));
        e.previousNonce().ifPresent(p::setPreviousNonce);
        e.devices().forEach(d -> p.addDevices(RowCodec.encode(d)));
        return p.build();
    }

    private static Event registered(Events.ServerRegistered p) {
        return new Event.ServerRegistered(
                p.hasPreviousNonce() ? OptionalLong.of(p.getPreviousNonce()) : OptionalLong.empty(),
                RowCodec.decode(p.getServer()),
                p.getDevicesList().stream().map(RowCodec::decode).toList());
    }

    private static Events.VolumeCreated created(Event.VolumeCreated e) {
        Events.VolumeCreated.Builder p =
                Events.VolumeCreated.newBuilder()
                        .setRequest(IdCodec.uuid(e.request()))
                        .setNextVolume(e.expected().nextVolume())
                        .setNextExtent(e.expected().nextExtent())
                        .setNextMirror(e.expected().nextMirror())
                        .setVolume(RowCodec.encode(e.volume()));
        e.extents().forEach(x -> p.addExtents(RowCodec.encode(x)));
        e.locations().forEach(l -> p.addLocations(RowCodec.encode(l)));
        return p.build();
    }

    private static Event created(Events.VolumeCreated p) {
        return new Event.VolumeCreated(
                IdCodec.uuid(p.getRequest()),
                new Counters(p.getNextVolume(), p.getNextExtent(), p.getNextMirror()),
                RowCodec.decode(p.getVolume()),
                p.getExtentsList().stream().map(RowCodec::decode).toList(),
                p.getLocationsList().stream().map(RowCodec::decode).toList());
    }

    private static Events.VolumeGrown grown(Event.VolumeGrown e) {
        Events.VolumeGrown.Builder p =
                Events.VolumeGrown.newBuilder()
                        .setVolume(e.volume().value())
                        .setExpectedBytes(e.expectedBytes())
                        .setSizeBytes(e.sizeBytes())
                        .setNextVolume(e.expected().nextVolume())
                        .setNextExtent(e.expected().nextExtent())
                        .setNextMirror(e.expected().nextMirror());
        e.extents().forEach(x -> p.addExtents(RowCodec.encode(x)));
        e.locations().forEach(l -> p.addLocations(RowCodec.encode(l)));
        return p.build();
    }

    private static Event grown(Events.VolumeGrown p) {
        return new Event.VolumeGrown(
                new VolumeId(p.getVolume()),
                p.getExpectedBytes(),
                p.getSizeBytes(),
                new Counters(p.getNextVolume(), p.getNextExtent(), p.getNextMirror()),
                p.getExtentsList().stream().map(RowCodec::decode).toList(),
                p.getLocationsList().stream().map(RowCodec::decode).toList());
    }

    private static Events.MirrorsPlanned planned(Event.MirrorsPlanned e) {
        Events.MirrorsPlanned.Builder p =
                Events.MirrorsPlanned.newBuilder()
                        .setExtent(e.extent().value())
                        .setPlanVersion(e.planVersion())
                        .addAllMirrors(IdCodec.mirrors(e.mirrors()))
                        .addAllRetiring(IdCodec.mirrors(e.retiring()))
                        .setNextVolume(e.expected().nextVolume())
                        .setNextExtent(e.expected().nextExtent())
                        .setNextMirror(e.expected().nextMirror());
        e.added().forEach(l -> p.addAdded(RowCodec.encode(l)));
        return p.build();
    }

    private static Event planned(Events.MirrorsPlanned p) {
        return new Event.MirrorsPlanned(
                new ExtentId(p.getExtent()),
                p.getPlanVersion(),
                IdCodec.mirrorIds(p.getMirrorsList()),
                IdCodec.mirrorIds(p.getRetiringList()),
                new Counters(p.getNextVolume(), p.getNextExtent(), p.getNextMirror()),
                p.getAddedList().stream().map(RowCodec::decode).toList());
    }

    private static Events.LeaseBasis encode(LeaseBasis basis) {
        return switch (basis) {
            case FREE -> Events.LeaseBasis.LEASE_BASIS_FREE;
            case EXPIRED -> Events.LeaseBasis.LEASE_BASIS_EXPIRED;
            case REPLACED -> Events.LeaseBasis.LEASE_BASIS_REPLACED;
            case FORCED -> Events.LeaseBasis.LEASE_BASIS_FORCED;
        };
    }

    private static LeaseBasis decode(Events.LeaseBasis p) {
        return switch (p) {
            case LEASE_BASIS_FREE -> LeaseBasis.FREE;
            case LEASE_BASIS_EXPIRED -> LeaseBasis.EXPIRED;
            case LEASE_BASIS_REPLACED -> LeaseBasis.REPLACED;
            case LEASE_BASIS_FORCED -> LeaseBasis.FORCED;
            case LEASE_BASIS_UNSPECIFIED, UNRECOGNIZED -> throw Parsing.unknownKind("lease basis");
        };
    }

    private static Event membersChanged(Events.MembersChanged p) {
        return p.getFlushesCount() > 0
                ? new Event.FlushesRecorded(RollbackCodec.decodeFlushes(p.getFlushesList()))
                : new Event.MembersChanged(
                        p.getChangesList().stream().map(MemberCodec::decode).toList());
    }
}
