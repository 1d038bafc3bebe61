package io.ashlar.metadata.model;

import io.ashlar.common.id.MirrorId;
import java.util.List;

/**
 * A move of a mirror that is in progress. It is stored in the extent's row from the moment that the
 * new mirror is placed, until the old mirror is removed (the move is complete) or the new one is
 * (the move is cancelled). It is also cancelled if the extent needs both mirrors.
 *
 * @param from the mirror that is being replaced
 * @param to the new mirror
 * @param bytes the estimated space of the mirror when the move started
 */
public record MirrorMove(MirrorId from, MirrorId to, Reason reason, long bytes) {

    /** Whether the move is still in progress in an extent with these mirrors. */
    public boolean continuesWith(List<MirrorId> mirrors, List<MirrorId> retiring) {
        return mirrors.contains(from)
                && mirrors.contains(to)
                && (retiring.contains(from) || retiring.contains(to));
    }

    /** Why a mirror moves. The ordinals are stored, so constants are only appended. */
    public enum Reason {
        /** An operator requested the move. */
        OPERATOR,
        /** Its device is nearly full. */
        FULL,
        /** Its device is being drained. */
        DRAIN,
        /** Its device is not of the volume's class. */
        CLASS,
        /** It shares a zone with another mirror of the extent. */
        ZONE,
        /** Its device is fuller than others of the same class. */
        FILL,
        /** The volume's owner runs on the machine of a server that has no mirror of the extent. */
        LOCALITY
    }
}
