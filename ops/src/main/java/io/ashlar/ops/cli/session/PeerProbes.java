package io.ashlar.ops.cli.session;

import io.ashlar.metadata.raft.PeerSurvey;

/**
 * Shares probes of the metadata peers' states among the requests of one client, with one probe in
 * flight at a time. A finished probe is never reused, because in a daemon it may be months old.
 * Thread-safe.
 */
final class PeerProbes {

    private PeerSurvey latest;

    PeerProbes(PeerSurvey first) {
        latest = first;
    }

    /** Returns the probe in flight, or starts a new one. */
    synchronized PeerSurvey current() {
        if (latest.over().isDone()) {
            latest = latest.again();
        }
        return latest;
    }
}
