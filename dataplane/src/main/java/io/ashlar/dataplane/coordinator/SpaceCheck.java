package io.ashlar.dataplane.coordinator;

import io.ashlar.dataplane.journal.Change;
import java.util.Collection;

/**
 * Checks that the mirrors have free space for a change before it gets its sequence number. Once a
 * change has that number, a mirror can reject it only by leaving the in-sync set (protocol.md,
 * hazard H15).
 *
 * <p>Mirrors report their device's free space in their replies, and this check subtracts the
 * changes in flight. The coordinators of other volumes write to the same device, and count on the
 * same free space. Each coordinator therefore limits its changes in flight to a fraction of that
 * space. Together, their writes then fit into the reported space, or at worst into an extra reserve
 * that the device does not report.
 */
final class SpaceCheck {

    /** The result of the check, from best to worst. */
    enum Verdict {
        /** The change may be sent. */
        FITS,
        /** The change must wait for the mirror's next reply. */
        UNKNOWN,
        /** There is no space for the change. */
        FULL
    }

    /** The space that is added to each change for its header and block maps. */
    private static final long OVERHEAD_BYTES = 4096;

    /**
     * Bytes in flight are counted only while a device has less free space than this. Clients can
     * never have this much in flight.
     */
    private static final long LOW_SPACE_BYTES = 1L << 30;

    /** Concurrent changes together may take at most the free space divided by this. */
    private static final int IN_FLIGHT_DIVISOR = 16;

    private SpaceCheck() {}

    /** Whether a resync target has space for a change. */
    static boolean fits(MirrorSession target, long cost) {
        return cost == 0
                || !lowOnSpace(target)
                || target.bytesInFlight() + cost <= target.freeBytes();
    }

    /** The space that a change takes on a device. */
    static long cost(Change change) {
        return switch (change) {
            case Change.Data data -> data.range().bytes() + OVERHEAD_BYTES;
            case Change.Zero _, Change.Snapshot _ -> 0;
        };
    }

    /** Whether the bytes in flight to this mirror must be counted. */
    static boolean lowOnSpace(MirrorSession session) {
        return session.freeBytes() < LOW_SPACE_BYTES;
    }

    /** Checks a change that must reach all of {@code mirrors}. */
    static Verdict verdict(Collection<MirrorSession> mirrors, long cost) {
        Verdict worst = Verdict.FITS;
        for (MirrorSession session : mirrors) {
            Verdict here = verdict(session, cost);
            worst = here.compareTo(worst) > 0 ? here : worst;
        }
        return worst;
    }

    /** Checks a change that must reach this mirror. */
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
