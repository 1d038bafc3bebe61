package io.ashlar.ops.kubernetes.failover;

import io.ashlar.ops.kubernetes.client.Metadata;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * Finds the nodes whose kubelets no longer renew their Leases. A pure state machine; times are
 * nanoseconds of a monotonic clock. It counts only time during which it has seen a Lease unchanged,
 * so neither the nodes' clocks, nor an outage of the API server, nor a pause of this process
 * expires one.
 */
final class NodeLeases {

    /** A longer time between two observations counts only as this much. */
    private static final long MAX_STEP_NANOS = Duration.ofSeconds(4).toNanos();

    /** Nodes whose last renewals are this close together have vanished at once. */
    private static final Duration AT_ONCE = Duration.ofMinutes(5);

    record Lease(String node, Instant renewed, Duration duration) {

        /** Empty if it was never renewed. */
        static Optional<Lease> of(JsonNode object) {
            return Optional.ofNullable(object.at("/spec/renewTime").stringValue(null))
                    .map(time ->
                            new Lease(
                                    Metadata.name(object),
                                    Instant.parse(time),
                                    Duration.ofSeconds(
                                            object.at("/spec/leaseDurationSeconds").asLong(40))));
        }
    }

    /**
     * {@code aliveNanos} is the time since its first renewal that was seen, or since its return.
     */
    private record Seen(Lease lease, long unchangedNanos, long aliveNanos) {

        Seen after(Lease now, long step) {
            if (now.equals(lease)) {
                return new Seen(
                        lease, unchangedNanos + step, aliveNanos == 0 ? 0 : aliveNanos + step);
            }
            return new Seen(now, 0, isLate() ? step : aliveNanos + step);
        }

        boolean isExpired() {
            return unchangedNanos >= lease.duration().toNanos();
        }

        /** A kubelet renews after a quarter of the duration. */
        boolean isLate() {
            return unchangedNanos >= lease.duration().toNanos() / 2;
        }
    }

    private Map<String, Seen> nodes = Map.of();
    private long observedAt;

    void observe(List<Lease> leases, long now) {
        long step = Math.min(now - observedAt, MAX_STEP_NANOS);
        Map<String, Seen> next = new TreeMap<>();
        for (Lease lease : leases) {
            Seen old = nodes.get(lease.node());
            next.put(lease.node(), old == null ? new Seen(lease, 0, 0) : old.after(lease, step));
        }
        nodes = next;
        observedAt = now;
    }

    List<Lease> expired() {
        return nodes.values().stream().filter(Seen::isExpired).map(Seen::lease).toList();
    }

    /**
     * Whether a node's kubelet has renewed its Lease for long enough to have reported its status.
     */
    boolean isAlive(String node) {
        Seen seen = nodes.get(node);
        return seen != null
                && !seen.isLate()
                && seen.aliveNanos() >= seen.lease().duration().toNanos() / 2;
    }

    /** Counts the nodes that vanished at about the same time as this one, and itself. */
    long vanishedWith(Lease lost) {
        return nodes.values().stream()
                .filter(Seen::isLate)
                .filter(seen ->
                        Duration.between(seen.lease().renewed(), lost.renewed())
                                        .abs()
                                        .compareTo(AT_ONCE)
                                <= 0)
                .count();
    }

    int size() {
        return nodes.size();
    }
}
