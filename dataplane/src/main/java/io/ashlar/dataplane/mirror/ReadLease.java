package io.ashlar.dataplane.mirror;

import io.ashlar.dataplane.message.Timing;

/**
 * Tracks the read lease that a mirror has granted to its coordinator. Until the lease expires, the
 * mirror must not accept a higher epoch. A mirror forgets its read lease when it restarts. To be
 * safe, it then assumes that it granted one just before the restart (protocol.md, hazard H4).
 */
final class ReadLease {

    private long until;

    /**
     * Assumes that a read lease was granted just before this process started.
     *
     * @param now the current time
     * @param maxTerm the longest term that the mirror has ever granted
     */
    ReadLease(long now, long maxTerm) {
        until = now + Timing.kept(maxTerm);
    }

    /** Grants or extends the read lease. */
    void grant(long now, long term) {
        until = Math.max(until, now + Timing.kept(term));
    }

    /** Ends the read lease early, because the coordinator has returned it. */
    void release(long now) {
        until = now;
    }

    /** The expiry time on this mirror's clock. */
    long until() {
        return until;
    }

    /** Whether a higher epoch may be accepted. */
    boolean expired(long now) {
        return now - until >= 0;
    }
}
