package io.ashlar.dataplane.volume;

/**
 * Decides whether a flush on one path of a multipath host must report lost writes (protocol.md,
 * P5). Every path reports a loss once, until the host is known to have received one of the reports.
 * Not thread-safe.
 */
public final class PathLosses {

    private HostLosses known = HostLosses.NONE;
    private long reportedHere;

    public HostLosses known() {
        return known;
    }

    /** Adds the knowledge of the host's other paths. */
    public void learn(HostLosses others) {
        known = known.merge(others);
    }

    /** Records that the host must be told of this loss. */
    public void due(long loss) {
        learn(new HostLosses(loss, 0));
    }

    /** Records that the host has received a report of this loss. */
    public void told(long loss) {
        learn(new HostLosses(loss, loss));
    }

    /** Whether the next flush on this path must report a loss. */
    public boolean isDue() {
        return known.due() > Math.max(known.told(), reportedHere);
    }

    /** Returns the loss that a completed flush must report, or 0. It then counts as reported. */
    public long report() {
        if (!isDue()) {
            return 0;
        }
        reportedHere = known.due();
        return reportedHere;
    }
}
