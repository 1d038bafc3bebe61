package io.ashlar.metadata.codec;

import io.ashlar.metadata.proto.internal.CalendarMessages;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.proto.Requests;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes commands. {@code Kinds} converts them by name, so a new kind needs no code
 * here. The cases below have an irregular encoding.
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
            case KIND_NOT_SET -> throw Parsing.unknownKind("command");
            default -> KINDS.decode(p.getKindCase(), p);
        };
    }
}
