package io.ashlar.dataplane.coordinator;

import io.ashlar.dataplane.journal.Change;
import java.util.Collection;

/**
 * Whether devices have room for a change, decided before it gets its seq: afterwards it can be
 * refused only by a mirror that leaves the set for it (protocol.md, H15).
 *
 * <p>A mirror tells with its answers what room its device has; what is on its way there is taken
 * off. Other coordinators write to the same device on the strength of the same number, so that none
 * may have more than a part of it on its way at once: together they stay within it, or within the
 * margin that the device does not tell of.
 */
final class SpaceCheck {

    /** What may become of a change. */
    enum Verdict {
        /** It may go. */
        FITS,
        /** It is known with the mirror's next answer. */
        UNKNOWN,
        /** There is none. */
        FULL
    }

    /** Appends need room for their headers and maps too: asked of a device per change. */
    private static final long OVERHEAD_BYTES = 4096;

    /** More than all that clients can have on its way to a mirror: there nobody counts. */
    private static final long LOW_SPACE_BYTES = 1L << 30;

    /** A change goes beside others only if all of them take no more than this part of the room. */
    private static final int IN_FLIGHT_DIVISOR = 16;

    private SpaceCheck() {}

    /** Whether a mirror that nobody has to wait for can take a change too. */
    static boolean fits(MirrorSession target, long cost) {
        return cost == 0
                || !lowOnSpace(target)
                || target.bytesInFlight() + cost <= target.freeBytes();
    }

    /** What a change takes of a device. */
    static long cost(Change change) {
        return switch (change) {
            case Change.Data data -> data.range().bytes() + OVERHEAD_BYTES;
            case Change.Zero _, Change.Snapshot _ -> 0;
        };
    }

    /** Whether it matters what is on its way to this mirror. */
    static boolean lowOnSpace(MirrorSession session) {
        return session.freeBytes() < LOW_SPACE_BYTES;
    }

    /** For a change that must reach all of {@code mirrors}. */
    static Verdict verdict(Collection<MirrorSession> mirrors, long cost) {
        Verdict worst = Verdict.FITS;
        for (MirrorSession session : mirrors) {
            Verdict here = verdict(session, cost);
            worst = here.compareTo(worst) > 0 ? here : worst;
        }
        return worst;
    }

    /** For a change that must reach this mirror. */
    static Verdict verdict(MirrorSession session, long cost) {
        if (cost > 0 && session.freeSpaceOutdated()) {
            return Verdict.UNKNOWN;
        }
        if (cost == 0 || !lowOnSpace(session)) {
            return Verdict.FITS;
        }
        long before = session.bytesInFlight();
        if (before == 0) {
            return cost <= session.freeBytes() ? Verdict.FITS : Verdict.FULL;
        }
        return before + cost <= session.freeBytes() / IN_FLIGHT_DIVISOR
                ? Verdict.FITS
                : Verdict.UNKNOWN;
    }
}
