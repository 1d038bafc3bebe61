package io.ashlar.ops.cli.session;

import io.ashlar.metadata.raft.PeerSurvey;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Asks the metadata peers for their states, to find out why a request is slow. Concurrent requests
 * of one metadata client share such a probe, so that at most one is in flight. A finished probe is
 * never reused, because in a long-running daemon its result could be months old. Thread-safe.
 */
final class PeerProbes {

    private final Supplier<PeerSurvey> first;
    private Optional<PeerSurvey> latest = Optional.empty();

    /** The first probe starts only when it is needed, because it costs more than most requests. */
    PeerProbes(Supplier<PeerSurvey> first) {
        this.first = first;
    }

    /** Returns the probe in flight, or starts a new one. */
    synchronized PeerSurvey current() {
        latest =
                Optional.of(
                        latest.map(last -> last.over().isDone() ? last.again() : last)
                                .orElseGet(first));
        return latest.orElseThrow();
    }
}
