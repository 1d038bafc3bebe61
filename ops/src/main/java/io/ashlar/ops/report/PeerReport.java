package io.ashlar.ops.report;

/**
 * The state of one metadata peer.
 *
 * @param peer as {@code id@host:port}
 * @param reachable whether it answers the machine that runs the command
 * @param role leader, follower, new (not voting yet), busy, silent, refusing or unreachable
 * @param caughtUp whether it has all entries that the group had committed just before
 * @param entriesBehind how many of those entries it lacks
 */
public record PeerReport(
        String peer, boolean reachable, String role, boolean caughtUp, long entriesBehind) {

    String text() {
        return peer.replaceFirst("@.*", "")
                + " "
                + role
                + (entriesBehind == 0 ? "" : " " + entriesBehind + " entries behind");
    }
}
