package io.ashlar.metadata.codec;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.CloneSnapshot;
import io.ashlar.metadata.api.Command.CreateToken;
import io.ashlar.metadata.api.Command.CreateVolume;
import io.ashlar.metadata.api.Command.DeleteVolume;
import io.ashlar.metadata.api.Command.DrainServer;
import io.ashlar.metadata.api.Command.OverrideInSync;
import io.ashlar.metadata.api.Command.OverrideInSync.Loss;
import io.ashlar.metadata.api.Command.PublishVolume;
import io.ashlar.metadata.api.Command.RemoveServer;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.proto.CalendarMessages;
import io.ashlar.metadata.proto.HostPublications;
import io.ashlar.metadata.proto.Requests;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Encodes and decodes commands. {@code Kinds} converts them by name, so a new kind needs no code
 * here. The cases below are the optional fields for which release 0.3.0 has a message of its own.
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
            case Command.SetSchedule c ->
                    p.setSetCalendarSchedule(
                            RecordMapper.encode(c, CalendarMessages.SetCalendarSchedule.class));
            case CreateVolume c when !c.settings().isEmpty() ->
                    KINDS.encodeAs("CreateWithSettings", c, p);
            case CloneSnapshot c when !c.settings().isEmpty() ->
                    KINDS.encodeAs("CloneWithSettings", c, p);
            case DeleteVolume c when c.permanent() -> KINDS.encodeAs("DeletePermanently", c, p);
            case CreateToken c when !c.storage().equals(StorageQuota.NONE) ->
                    KINDS.encodeAs("CreateLimitedToken", c, p);
            case OverrideInSync c when c.accepted() == Loss.MISSING_BLOCKS ->
                    KINDS.encodeAs("OverrideWithZeros", c, p);
            case OverrideInSync c when c.accepted() == Loss.UNFLUSHED_WRITES ->
                    KINDS.encodeAs("ResumeInSync", c, p);
            case DrainServer c when c.force() && c.draining() ->
                    p.setForceDrainServer(c.server().name());
            case RemoveServer c when c.force() -> p.setForceRemoveServer(c.server().name());
            case PublishVolume c when c.only() ->
                    p.setPublishOnly(
                            RecordMapper.encode(c, HostPublications.PublishOnly.class).toBuilder()
                                    .setSetsAuthentication(c.requireAuthentication().isPresent()));
            case PublishVolume c when c.requireAuthentication().isPresent() ->
                    KINDS.encodeAs("PublishToHost", c, p);
            default -> KINDS.encode(command, p);
        }
        return p.build();
    }

    static Command decode(Requests.Command p) {
        return switch (p.getKindCase()) {
            case SET_CALENDAR_SCHEDULE ->
                    RecordMapper.decode(p.getSetCalendarSchedule(), Command.SetSchedule.class);
            case SET_SCHEDULE -> ScheduleCodec.decode(p.getSetSchedule());
            case SET_JOB -> ScheduleCodec.decode(p.getSetJob());
            case SET_DRILLED_JOB -> ScheduleCodec.decode(p.getSetDrilledJob());
            case CREATE_WITH_SETTINGS ->
                    RecordMapper.decode(p.getCreateWithSettings(), CreateVolume.class);
            case CLONE_WITH_SETTINGS ->
                    RecordMapper.decode(p.getCloneWithSettings(), CloneSnapshot.class);
            case DELETE_PERMANENTLY ->
                    RecordMapper.decode(p.getDeletePermanently(), DeleteVolume.class).permanently();
            case CREATE_LIMITED_TOKEN ->
                    RecordMapper.decode(p.getCreateLimitedToken(), CreateToken.class);
            case OVERRIDE_WITH_ZEROS ->
                    RecordMapper.decode(p.getOverrideWithZeros(), OverrideInSync.class)
                            .accepting(Loss.MISSING_BLOCKS);
            case RESUME_IN_SYNC ->
                    RecordMapper.decode(p.getResumeInSync(), OverrideInSync.class)
                            .accepting(Loss.UNFLUSHED_WRITES);
            case FORCE_DRAIN_SERVER ->
                    new DrainServer(new ServerId(p.getForceDrainServer()), true, true);
            case FORCE_REMOVE_SERVER ->
                    new RemoveServer(new ServerId(p.getForceRemoveServer()), true);
            case PUBLISH_ONLY -> {
                HostPublications.PublishOnly c = p.getPublishOnly();
                Optional<Boolean> authentication =
                        c.getSetsAuthentication()
                                ? Optional.of(c.getRequireAuthentication())
                                : Optional.empty();
                yield new PublishVolume(
                        c.getVolume(),
                        c.getNode(),
                        c.getReadOnly(),
                        c.getShared(),
                        authentication,
                        true);
            }
            case PUBLISH_TO_HOST -> {
                HostPublications.PublishToHost c = p.getPublishToHost();
                yield new PublishVolume(
                        c.getVolume(),
                        c.getNode(),
                        c.getReadOnly(),
                        c.getShared(),
                        Optional.of(c.getRequireAuthentication()),
                        false);
            }
            case KIND_NOT_SET -> throw Parsing.unknownKind("command");
            default -> KINDS.decode(p.getKindCase(), p);
        };
    }
}
