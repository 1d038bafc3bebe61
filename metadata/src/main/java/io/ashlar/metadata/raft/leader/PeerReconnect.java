package io.ashlar.metadata.raft.leader;

import io.ashlar.common.config.HostPort;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconnects to a restarted peer as soon as it listens again. Without this, gRPC's reconnect
 * backoff, which grows to two minutes, would make vote requests fail for that long. The group would
 * then stay without a leader although a majority is running again. Not thread-safe.
 */
public final class PeerReconnect {

    private static final Logger LOG = LoggerFactory.getLogger(PeerReconnect.class);
    private final Supplier<List<HostPort>> others;
    private final BooleanSupplier hasLeader;
    private final Predicate<HostPort> listens;
    private final Consumer<HostPort> reconnect;
    private final Set<HostPort> unreachable = new HashSet<>();

    /**
     * Creates an instance.
     *
     * @param others the current other members of the group
     * @param hasLeader whether this peer knows a leader
     * @param listens whether a peer accepts connections
     * @param reconnect the action that makes Ratis drop its connection to a peer, which resets the
     *     backoff
     */
    public PeerReconnect(
            Supplier<List<HostPort>> others,
            BooleanSupplier hasLeader,
            Predicate<HostPort> listens,
            Consumer<HostPort> reconnect) {
        this.others = others;
        this.hasLeader = hasLeader;
        this.listens = listens;
        this.reconnect = reconnect;
    }

    /** Probes the other peers if there is no leader. Call it several times per election timeout. */
    public void poll() {
        if (hasLeader.getAsBoolean()) {
            unreachable.clear();
            return;
        }
        for (HostPort other : others.get()) {
            if (!listens.test(other)) {
                unreachable.add(other);
            } else if (unreachable.remove(other)) {
                LOG.info("{} listens again", other);
                reconnect.accept(other);
            }
        }
    }
}
