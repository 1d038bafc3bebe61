package io.ashlar.metadata.event;

import io.ashlar.metadata.model.AuditEntry;
import java.util.List;

/**
 * An event with the additional fields that the log stores.
 *
 * @param atMillis the leader's clock when it proposed the event, in ms since 1970. It is stored so
 *     that applying the event needs no clock, and is 0 in the logs of early releases
 * @param renumbered whether new objects get the next free ids at the time when the event is
 *     applied; if false, the event is applied only if no ids were allocated since the leader built
 *     it
 * @param audit what the audit log gets if the event is applied
 */
public record Stamped(Event event, long atMillis, boolean renumbered, List<AuditEntry> audit) {

    /** The level of a log entry with several events. */
    public static final int BATCHED = 6;

    private static final int TIMED = 3;
    private static final int RENUMBERED = 5;

    /** Returns the level that a metadata peer needs to apply this event. */
    public int level() {
        return Math.max(event.level(), renumbered ? RENUMBERED : atMillis > 0 ? TIMED : 0);
    }

    /** Creates an event that is not audited. */
    public Stamped(Event event, long atMillis, boolean renumbered) {
        this(event, atMillis, renumbered, List.of());
    }

    /** Creates an event that is neither renumbered nor audited. */
    public Stamped(Event event, long atMillis) {
        this(event, atMillis, false);
    }
}
