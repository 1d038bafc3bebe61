package io.ashlar.metadata.codec;

import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.proto.AuditMessages;
import io.ashlar.metadata.proto.Events;
import io.ashlar.metadata.proto.Rows;

/**
 * Encodes and decodes the events in the Raft log. {@code Kinds} converts them by name, so a new
 * kind needs no code here. The cases below have an irregular encoding.
 */
public final class EventCodec {

    private static final Kinds<Event> KINDS = new Kinds<>(Event.class, Events.Event.class);

    private EventCodec() {}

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
        return event.toBuilder()
                .setAtMillis(stamped.atMillis())
                .addAllAudit(
                        stamped.audit().stream()
                                .map(entry ->
                                        RecordMapper.encode(entry, AuditMessages.AuditEntry.class))
                                .toList())
                .build();
    }

    static Stamped decodeStamped(Events.Event p) {
        Events.Event event = p.hasLevel17() ? p.getLevel17() : p;
        return new Stamped(
                decode(event.hasRenumbered() ? event.getRenumbered() : event),
                p.getAtMillis(),
                event.hasRenumbered(),
                p.getAuditList().stream()
                        .map(entry -> RecordMapper.decode(entry, AuditEntry.class))
                        .toList());
    }

    static Events.Event encode(Event event) {
        Events.Event.Builder p = Events.Event.newBuilder();
        switch (event) {
            case Event.ScheduleSet e -> ScheduleCodec.encode(e, p);
            case Event.FlushesRecorded e ->
                    p.setMembersChanged(RecordMapper.encode(e, Events.MembersChanged.class));
            case Event.TokenCreated(TokenRow token) when token.storage().isPresent() ->
                    p.setLimitedTokenCreated(RecordMapper.encode(token, Rows.TokenRow.class));
            default -> KINDS.encode(event, p);
        }
        return p.build();
    }

    static Event decode(Events.Event p) {
        return switch (p.getKindCase()) {
            case SCHEDULE_SET -> ScheduleCodec.decode(p.getScheduleSet());
            case CALENDAR_SCHEDULE_SET -> ScheduleCodec.decode(p.getCalendarScheduleSet());
            case JOB_SET -> ScheduleCodec.decode(p.getJobSet());
            case DRILLED_JOB_SET -> ScheduleCodec.decode(p.getDrilledJobSet());
            case CALENDAR_JOB_SET -> ScheduleCodec.decode(p.getCalendarJobSet());
            case MEMBERS_CHANGED ->
                    p.getMembersChanged().getFlushesCount() > 0
                            ? RecordMapper.decode(
                                    p.getMembersChanged(), Event.FlushesRecorded.class)
                            : KINDS.decode(p.getKindCase(), p);
            case LIMITED_TOKEN_CREATED ->
                    new Event.TokenCreated(
                            RecordMapper.decode(p.getLimitedTokenCreated(), TokenRow.class));
            case RENUMBERED, LEVEL_17, KIND_NOT_SET -> throw Parsing.unknownKind("event");
            default -> KINDS.decode(p.getKindCase(), p);
        };
    }
}
