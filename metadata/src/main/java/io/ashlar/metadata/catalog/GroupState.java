package io.ashlar.metadata.catalog;

import io.ashlar.metadata.catalog.rules.LeaderView;
import java.time.Duration;
import java.util.List;

/**
 * The state of the metadata group that the leader needs, in addition to the tables, to validate
 * commands and answer queries.
 *
 * @param peers the metadata peers, as {@code id@host:port}
 * @param leader the id of the leader; empty if there is none
 * @param appliedIndex the last log index applied to the tables
 * @param sessionTerm how long a session lasts without a heartbeat
 * @param observed the leader's in-memory observations
 * @param clockMillis the leader's clock now, in ms since 1970
 */
public record GroupState(
        List<String> peers,
        String leader,
        long appliedIndex,
        Duration sessionTerm,
        LeaderView observed,
        long clockMillis) {

    /** Creates the state at the time of the observations. */
    public GroupState(
            List<String> peers,
            String leader,
            long appliedIndex,
            Duration sessionTerm,
            LeaderView observed) {
        this(peers, leader, appliedIndex, sessionTerm, observed, observed.nowMillis());
    }

    /** Copies the list. */
    public GroupState {
        peers = List.copyOf(peers);
    }

    public LeaderView view() {
        return observed.at(peers, clockMillis);
    }
}
