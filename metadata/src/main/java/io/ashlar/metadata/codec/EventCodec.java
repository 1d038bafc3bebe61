package io.ashlar.metadata.codec;

import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.LeaseBasis;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.proto.Events;
import io.ashlar.metadata.proto.Rows;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * Encodes and decodes the events in the Raft log. {@code Kinds} converts them by name, so a new
 * kind needs no code here. The cases below are frequent, part of failover, or have an irregular
 * encoding.
 */
public final class EventCodec {

    private static final Kinds<Event> KINDS = new Kinds<>(Event.class, Events.Event.class);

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
        if (stamped.renumbered()) {
            event = Events.Event.newBuilder().setRenumbered(event).build();
        }
        if (stamped.level() >= ClusterVersion.V0_4_0.level()) {
            event = Events.Event.newBuilder().setLevel17(event).build();
        }
        return event.toBuilder().setAtMillis(stamped.atMillis()).build();
    }

    static Stamped decodeStamped(Events.Event p) {
        Events.Event event = p.hasLevel17() ? p.getLevel17() : p;
        return new Stamped(
                decode(event.hasRenumbered() ? event.getRenumbered() : event),
                p.getAtMillis(),
                event.hasRenumbered());
    }

    static Events.Event encode(Event event) {
        Events.Event.Builder p = Events.Event.newBuilder();
        switch (event) {
            case Event.ServerRegistered e -> p.setServerRegistered(registered(e));
            case Event.ScheduleSet e -> ScheduleCodec.encode(e, p);
            case Event.ServerExpired e ->
                    p.getServerExpiredBuilder().setServer(e.server().name()).setNonce(e.nonce());
            case Event.VolumeCreated e -> p.setVolumeCreated(created(e));
            case Event.VolumeDeleted e ->
                    p.getVolumeDeletedBuilder()
                            .setVolume(e.volume().value())
                            .setLease(IdCodec.lease(e.expected()))
                            .setSnapshots(e.snapshots())
                            .setKeepSnapshots(e.keepSnapshots())
                            .setName(e.name());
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
            case Event.Overridden e ->
                    p.getOverriddenBuilder()
                            .setVolume(e.volume().value())
                            .setExtent(e.extent().value())
                            .setLease(IdCodec.lease(e.expected()))
                            .setMade(RowCodec.encode(e.made()));
            case Event.TokenCreated(TokenRow token) when token.storage().isPresent() ->
                    p.setLimitedTokenCreated(RecordMapper.encode(token, Rows.TokenRow.class));
            default -> KINDS.encode(event, p);
        }
        return p.build();
    }

    static Event decode(Events.Event p) {
        return switch (p.getKindCase()) {
            case SERVER_REGISTERED -> registered(p.getServerRegistered());
            case SCHEDULE_SET -> ScheduleCodec.decode(p.getScheduleSet());
            case CALENDAR_SCHEDULE_SET -> ScheduleCodec.decode(p.getCalendarScheduleSet());
            case JOB_SET -> ScheduleCodec.decode(p.getJobSet());
            case DRILLED_JOB_SET -> ScheduleCodec.decode(p.getDrilledJobSet());
            case CALENDAR_JOB_SET -> ScheduleCodec.decode(p.getCalendarJobSet());
            case SERVER_EXPIRED ->
                    new Event.ServerExpired(
                            new ServerId(p.getServerExpired().getServer()),
                            p.getServerExpired().getNonce());
            case VOLUME_CREATED -> created(p.getVolumeCreated());
            case VOLUME_DELETED ->
                    new Event.VolumeDeleted(
                            new VolumeId(p.getVolumeDeleted().getVolume()),
                            IdCodec.lease(p.getVolumeDeleted().getLease()),
                            p.getVolumeDeleted().getSnapshots(),
                            p.getVolumeDeleted().getKeepSnapshots(),
                            p.getVolumeDeleted().getName());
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
            case OVERRIDDEN ->
                    new Event.Overridden(
                            new VolumeId(p.getOverridden().getVolume()),
                            new ExtentId(p.getOverridden().getExtent()),
                            IdCodec.lease(p.getOverridden().getLease()),
                            RowCodec.decode(p.getOverridden().getMade()));
            case LIMITED_TOKEN_CREATED ->
                    new Event.TokenCreated(
                            RecordMapper.decode(p.getLimitedTokenCreated(), TokenRow.class));
            case RENUMBERED, LEVEL_17, KIND_NOT_SET -> throw Parsing.unknownKind("event");
            default -> KINDS.decode(p.getKindCase(), p);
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
