package io.ashlar.ops.machine;

/**
 * The state of one metadata peer.
 *
 * @param peer the peer, as {@code id@host:port}
 * @param reachable whether it answers the machine that runs the command
 * @param role one of leader, follower, new (not voting yet), busy (has not answered yet), silent
 *     (accepts connections, but is frozen), refusing (the TLS handshake fails) and unreachable
 * @param caughtUp whether it has all log entries that the group had committed just before the peer
 *     was queried
 * @param entriesBehind the number of committed log entries that it lacks
 */
public record PeerReport(
        String peer, boolean reachable, String role, boolean caughtUp, long entriesBehind) {

    public String text() {
        return peer.replaceFirst("@.*", "")
                + " "
                + role
                + (entriesBehind == 0 ? "" : " " + entriesBehind + " entries behind");
    }
}
