package io.ashlar.metadata.raft.leader;

import io.ashlar.common.config.HostPort;
import java.io.IOException;
import java.net.Socket;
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
 * Finds a peer that was away as soon as it listens again. Between two attempts to connect, gRPC
 * waits longer each time, up to two minutes; for that long a group that has lost its majority would
 * stay without a leader after the majority is back, because nobody's request for a vote arrives.
 *
 * <p>One thread calls it.
 */
public final class PeerReconnect {

    private static final Logger LOG = LoggerFactory.getLogger(PeerReconnect.class);
    private static final int CONNECT_MILLIS = 200;

    private final Supplier<List<HostPort>> others;
    private final BooleanSupplier hasLeader;
    private final Predicate<HostPort> listens;
    private final Consumer<HostPort> reconnect;
    private final Set<HostPort> unreachable = new HashSet<>();

    /**
     * @param others the other peers of the group as it is now
     * @param hasLeader whether this peer knows a leader
     * @param listens whether a peer accepts connections
     * @param reconnect makes Ratis forget its connection to a peer, and how long it meant to wait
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

    /** To be called several times an election timeout while nobody leads. */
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

    /** A connection is opened and closed; takes 200 ms at most. */
    public static boolean listens(HostPort address) {
        try (Socket probe = new Socket()) {
            probe.connect(address.resolve(), CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            LOG.trace("{} is unreachable", address, e);
            return false;
        }
    }
}
