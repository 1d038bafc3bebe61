package io.ashlar.metadata.raft.leader;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.model.ProbeWindows;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the metadata peers that store log entries much later than the others. Only the windows in
 * which the log has grown count. Not thread-safe. The caller supplies the time, as nanoseconds of a
 * monotonic clock.
 */
public final class SlowPeers {

    private static final long MAX_WAIT_NANOS = Duration.ofMillis(150).toNanos();

    /** A peer that lacks more entries is catching up after an outage. */
    private static final long MAX_MISSING_ENTRIES = 1000;

    /** The results are discarded when the log has not grown for this long. */
    private static final long EXPIRY_NANOS = Duration.ofMinutes(10).toNanos();

    private static final class Peer {
        private final LogLagDetector lag = new LogLagDetector(MAX_WAIT_NANOS);
        private boolean late;
        private int history;
    }

    private final Map<HostPort, Peer> peers = new HashMap<>();
    private long windowStart;
    private long indexAtWindowStart = -1;

    /** Discards all results after an election. */
    public void restart() {
        peers.clear();
        indexAtWindowStart = -1;
    }

    /**
     * Takes a sample.
     *
     * @param last the index of the leader's last entry
     * @param stored the index up to which each peer that answers has stored the log
     */
    public void poll(long last, Map<HostPort, Long> stored, long now) {
        if (indexAtWindowStart < 0) {
            beginWindow(last, now);
        }
        peers.keySet().retainAll(stored.keySet());
        stored.forEach((address, index) -> {
            Peer peer = peers.computeIfAbsent(address, _ -> new Peer());
            peer.late |= peer.lag.isLate(last, index, now) && last - index <= MAX_MISSING_ENTRIES;
        });
        if (last == indexAtWindowStart) {
            if (now - windowStart > EXPIRY_NANOS) {
                restart();
            }
        } else if (now - windowStart >= ProbeWindows.LENGTH.toNanos()) {
            boolean minority =
                    2 * peers.values().stream().filter(peer -> peer.late).count() < peers.size();
            for (Peer peer : peers.values()) {
                peer.history = ProbeWindows.advance(peer.history) | (peer.late && minority ? 1 : 0);
                peer.late = false;
            }
            beginWindow(last, now);
        }
    }

    private void beginWindow(long last, long now) {
        windowStart = now;
        indexAtWindowStart = last;
    }

    /** Returns the slow peers. */
    public Set<HostPort> slow() {
        return peers.entrySet().stream()
                .filter(peer -> ProbeWindows.isPersistent(peer.getValue().history))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
