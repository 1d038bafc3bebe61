package io.ashlar.metadata.raft.leader;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * Decides which messages a peer logs about its group: which peer is the leader, and which peers are
 * unreachable. Each change produces one line, but an outage shorter than {@link #GRACE_PERIOD}
 * produces none. It returns the lines instead of writing them. Not thread-safe.
 */
public final class GroupEventLogger {

    /**
     * How long an outage must last before it is logged. This is longer than an ordinary election or
     * restart.
     */
    public static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

    /** A line for the peer's log. */
    public record Line(boolean isWarning, String text) {}

    private Optional<String> leader = Optional.empty();
    private final Set<String> unreachable = new HashSet<>();
    private boolean started;
    private long leaderSeenAt;
    private boolean reportedNoLeader;

    /**
     * Returns the lines for all changes since the last call.
     *
     * @param leads the current leader
     * @param others for each other peer, whether it answers this one; empty unless this peer is the
     *     leader
     * @param now the current time in nanoseconds
     */
    public List<Line> poll(Optional<String> leads, SortedMap<String, Boolean> others, long now) {
        List<Line> lines = new ArrayList<>();
        if (!started) {
            started = true;
            leaderSeenAt = now;
        }
        if (leads.isPresent()) {
            if (reportedNoLeader || !leads.equals(leader)) {
                lines.add(new Line(false, leads.get() + " leads the metadata group"));
            }
            leader = leads;
            leaderSeenAt = now;
            reportedNoLeader = false;
        } else if (!reportedNoLeader && now - leaderSeenAt >= GRACE_PERIOD.toNanos()) {
            lines.add(new Line(true, "the metadata group has no leader"));
            reportedNoLeader = true;
        }
        others.forEach((peer, answers) -> {
            if (!answers && unreachable.add(peer)) {
                lines.add(new Line(true, "metadata peer " + peer + " does not answer"));
            } else if (answers && unreachable.remove(peer)) {
                lines.add(new Line(false, "metadata peer " + peer + " answers again"));
            }
        });
        unreachable.retainAll(others.keySet());
        return lines;
    }
}
