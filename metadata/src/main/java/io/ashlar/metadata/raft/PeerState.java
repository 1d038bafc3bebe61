package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;

/**
 * The state that a metadata peer reports.
 *
 * @param address where it listens
 * @param role its role in the group
 * @param behind how many committed entries it lacks; 0 if there is no leader
 * @param says a human-readable description of the state
 */
public record PeerState(HostPort address, Role role, long behind, String says) {

    /** A peer's role in its group, or the reason why that is unknown. */
    public enum Role {
        LEADER,
        FOLLOWER,
        /** Started with an empty directory. It has no vote until it is brought up to date. */
        NEW,
        /** Has not answered the query yet. */
        BUSY,
        /** Its machine accepts connections, but the process does not respond: it is frozen. */
        SILENT,
        /** The TLS handshake with it fails. */
        REFUSING,
        UNREACHABLE
    }

    /** Returns whether the peer answered. */
    public boolean isReachable() {
        return role == Role.LEADER || role == Role.FOLLOWER || role == Role.NEW;
    }

    /** Returns whether the peer has all entries that the leader reported as committed. */
    public boolean isCaughtUp() {
        return role == Role.LEADER || (role == Role.FOLLOWER && behind == 0);
    }

    @Override
    public String toString() {
        return address + " (" + says + ")";
    }

    /** Whether the peer counts towards the quorum. */
    public boolean votes() {
        return role == Role.LEADER || role == Role.FOLLOWER || role == Role.BUSY;
    }
}
