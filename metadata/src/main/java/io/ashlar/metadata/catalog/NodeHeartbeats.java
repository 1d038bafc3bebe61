package io.ashlar.metadata.catalog;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tracks the heartbeats of CSI node plugins and the last write to each volume, in the leader's
 * memory. Thread-safe. Times are nanoseconds of a monotonic clock.
 */
public final class NodeHeartbeats {

    private static final long KEEP_NANOS = Duration.ofMinutes(10).toNanos();

    private record Heard(long at, List<String> addresses) {}

    private final Map<String, Heard> nodes = new HashMap<>();
    private final Map<String, Long> writes = new HashMap<>();

    /** Empty until the first call after a restart. */
    private OptionalLong listeningSince = OptionalLong.empty();

    private long prunedAt;

    /** Starts the silence of every node afresh, after an election or a pause of the leader. */
    public synchronized void restart() {
        listeningSince = OptionalLong.empty();
    }

    /** Records the writes that a storage server reports. */
    public synchronized void heard(Query.Heartbeat heartbeat, long now) {
        advance(now);
        for (ServerReport.VolumeUse use : heartbeat.report().volumes()) {
            if (use.writtenBytes() > 0) {
                writes.put(use.volume(), now);
            }
        }
    }

    /** Records a node's heartbeat, and returns its state before that. */
    public synchronized Answer.NodeState heard(Query.NodeHeartbeat heartbeat, long now) {
        Answer.NodeState before = state(new Query.ShowNode(heartbeat.node(), List.of()), now);
        nodes.put(heartbeat.node(), new Heard(now, heartbeat.addresses()));
        return before;
    }

    public synchronized Answer.NodeState state(Query.ShowNode query, long now) {
        advance(now);
        Optional<Heard> heard = Optional.ofNullable(nodes.get(query.node()));
        long since = listeningSince.orElseThrow();
        long silent = Math.min(now - since, now - heard.map(Heard::at).orElse(since));
        for (String volume : query.volumes()) {
            silent = Math.min(silent, now - writes.getOrDefault(volume, since));
        }
        return new Answer.NodeState(
                Duration.ofNanos(Math.max(0, silent)).toMillis(),
                heard.map(Heard::addresses).orElse(List.of()));
    }

    private void advance(long now) {
        if (listeningSince.isEmpty()) {
            listeningSince = OptionalLong.of(now);
        } else if (now - prunedAt < KEEP_NANOS) {
            return;
        }
        prunedAt = now;
        nodes.values().removeIf(heard -> now - heard.at() > KEEP_NANOS);
        writes.values().removeIf(at -> now - at > KEEP_NANOS);
    }
}
