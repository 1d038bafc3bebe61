package io.ashlar.dataplane.shard;

import io.ashlar.common.metrics.Meaning;

/** The metrics of this server's links to one remote server. */
public record PeerReading(
        @Meaning("Open links to that server; each event loop that uses it has one.") int links,
        @Meaning("Links that are needed.") int linksWanted,
        @Meaning("Age of the oldest write that a mirror there has not acknowledged.")
                double lagSeconds) {

    /** Merges the metrics of another event loop. */
    public PeerReading and(PeerReading other) {
        return new PeerReading(
                links + other.links,
                linksWanted + other.linksWanted,
                Math.max(lagSeconds, other.lagSeconds));
    }
}
