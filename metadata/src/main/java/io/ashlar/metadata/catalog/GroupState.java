package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.Usage;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What an answer needs beside the tables.
 *
 * @param peers of the group, as {@code id@host:port}
 * @param leader id of the leading peer, empty if there is none
 * @param appliedIndex the tables hold the log up to it
 * @param sessionTerm how long a session lasts without a heartbeat
 * @param observed what the leader knows besides
 */
public record GroupState(
        List<String> peers,
        String leader,
        long appliedIndex,
        Duration sessionTerm,
        Observed observed) {

    /** Of a leader that has observed nothing. */
    public GroupState(List<String> peers, String leader, long appliedIndex, Duration sessionTerm) {
        this(peers, leader, appliedIndex, sessionTerm, Observed.NOTHING);
    }

    /** Whether all peers have said that they can apply what came with a level of the log. */
    public boolean knows(int level) {
        return view().allPeersSupport(level);
    }

    /** While volumes are being made that will take so much of each device. */
    public GroupState making(Map<DeviceId, Usage> underWay) {
        return underWay.isEmpty()
                ? this
                : new GroupState(peers, leader, appliedIndex, sessionTerm, observed.with(underWay));
    }

    /** Copies the list. */
    public GroupState {
        peers = List.copyOf(peers);
    }

    LeaderView view() {
        return observed.view(peers);
    }
}
