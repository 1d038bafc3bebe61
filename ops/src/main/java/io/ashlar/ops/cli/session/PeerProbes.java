package io.ashlar.ops.cli.session;

import io.ashlar.metadata.raft.PeerSurvey;

/**
 * The surveys of the metadata peers that the requests of one client share, one in flight at a time.
 * A finished survey is never handed out: a daemon's may be months old. Thread-safe.
 */
final class PeerProbes {

    private PeerSurvey latest;

    PeerProbes(PeerSurvey first) {
        latest = first;
    }

    /** The survey in flight, or a new one. */
    synchronized PeerSurvey current() {
        if (latest.over().isDone()) {
            latest = latest.again();
        }
        return latest;
    }
}
