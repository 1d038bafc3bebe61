package io.ashlar.metadata.codec;

import io.ashlar.metadata.proto.internal.CalendarMessages;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.proto.Requests;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes commands. {@code Kinds} converts them by name, so a new kind needs no code
 * here. The cases below are frequent, part of failover, or have an irregular encoding.
 */
public final class CommandCodec {

    private static final Kinds<Command> KINDS = new Kinds<>(Command.class, Requests.Command.class);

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
            case Command.SetSchedule c ->
                    p.setSetCalendarSchedule(
                            RecordMapper.encode(c, CalendarMessages.SetCalendarSchedule.class));
            case Command.RegisterServer c -> p.setRegisterServer(register(c));
            case Command.RecordFlushes c ->
                    p.getRecordFlushesBuilder()
                            .addAllFlushes(RollbackCodec.encodeFlushes(c.flushes()));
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
            default -> KINDS.encode(command, p);
        }
        return p.build();
    }

    static Command decode(Requests.Command p) {
        return switch (p.getKindCase()) {
            case CREATE_VOLUME -> createVolume(p.getCreateVolume());
            case SET_CALENDAR_SCHEDULE ->
                    RecordMapper.decode(p.getSetCalendarSchedule(), Command.SetSchedule.class);
            case SET_SCHEDULE -> ScheduleCodec.decode(p.getSetSchedule());
            case SET_JOB -> ScheduleCodec.decode(p.getSetJob());
            case SET_DRILLED_JOB -> ScheduleCodec.decode(p.getSetDrilledJob());
            case REGISTER_SERVER -> register(p.getRegisterServer());
            case RECORD_FLUSHES ->
                    new Command.RecordFlushes(
                            RollbackCodec.decodeFlushes(p.getRecordFlushes().getFlushesList()));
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
            case KIND_NOT_SET -> throw Parsing.unknownKind("command");
            default -> KINDS.decode(p.getKindCase(), p);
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
                        .setNbdAddress(IdCodec.address(c.nbdAddress()))
                        .setLevel(c.level());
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
                        .toList(),
                p.getLevel());
    }

    private static Requests.ChangeMembers changes(Command.ChangeMembers c) {
        Requests.ChangeMembers.Builder p = Requests.ChangeMembers.newBuilder();
        c.changes().forEach(change -> p.addChanges(MemberCodec.encode(change)));
        return p.build();
    }
}
