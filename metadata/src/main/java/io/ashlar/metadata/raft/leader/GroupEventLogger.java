package io.ashlar.metadata.raft.leader;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * What a peer's log says of its group: who leads, and who is away. Each change is told once, and
 * what a moment mends is not told at all. Pure; for one thread.
 */
public final class GroupEventLogger {

    /** Elections and restarts are shorter. */
    public static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

    /** A line of the log. */
    public record Line(boolean isWarning, String text) {}

    private Optional<String> leader = Optional.empty();
    private final Set<String> unreachable = new HashSet<>();
    private boolean started;
    private long leaderSeenAt;
    private boolean reportedNoLeader;

    /**
     * Compares the group with what was told of it.
     *
     * @param leads who leads now
     * @param others whether each answers this peer; empty if it does not lead
     * @param now in nanoseconds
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
