package io.ashlar.ops.cli.session;

import io.ashlar.metadata.raft.PeerSurvey;

/**
 * Asks the metadata peers for their states, to find out why a request is slow. Concurrent requests
 * of one metadata client share such a probe, so that at most one is in flight. A finished probe is
 * never reused, because in a long-running daemon its result could be months old. Thread-safe.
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
