package io.ashlar.metadata.raft.leader;

import io.ashlar.common.config.HostPort;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconnects to a peer whose DNS name has moved to another IP address. gRPC looks a name up again
 * only when its connection breaks. That takes a quarter of an hour if the old address drops
 * packets, and never happens if another peer listens there now. Not thread-safe.
 */
public final class PeerAddressWatch {

    private static final Logger LOG = LoggerFactory.getLogger(PeerAddressWatch.class);

    /** How long a new connection has to get an answer before it is replaced. */
    static final Duration RETRY_INTERVAL = Duration.ofSeconds(3);

    /** What this peer knows about its connection to another one. */
    public enum Contact {
        /** This peer leads, and the other one answers. */
        ANSWERS,
        /** The other peer does not answer this leader, or there is no leader. */
        SILENT,
        /** This peer follows a leader, and sends nothing to the other one. */
        UNUSED
    }

    /** The other peers. Calls may block. */
    public interface Network {
        Optional<InetAddress> resolve(HostPort peer);

        boolean listens(HostPort peer);

        Contact contact(HostPort peer);

        /** Drops the connection, so that the next request looks the name up again. */
        void reconnect(HostPort peer);
    }

    /**
     * A peer's latest address.
     *
     * @param confirmed whether the peer has answered since the name resolved to this address. Until
     *     then, the connection may lead elsewhere, because DNS servers can disagree for a while
     * @param since when the address was first seen, or the connection was last replaced
     */
    private record Resolved(InetAddress address, boolean confirmed, long since) {}

    private final Network network;
    private final Map<HostPort, Resolved> resolved = new HashMap<>();

    public PeerAddressWatch(Network network) {
        this.network = network;
    }

    /** Looks up the peers that have DNS names. {@code now} is in nanoseconds. */
    public void poll(List<HostPort> peers, long now) {
        resolved.keySet().retainAll(peers);
        for (HostPort peer : peers) {
            if (!peer.isLiteral()) {
                network.resolve(peer)
                        .ifPresent(address -> resolved.put(peer, next(peer, address, now)));
            }
        }
    }

    private Resolved next(HostPort peer, InetAddress address, long now) {
        Resolved before = resolved.get(peer);
        if (before == null) {
            return new Resolved(address, false, now);
        }
        if (!before.address().equals(address)) {
            LOG.info(
                    "{} has moved from {} to {}",
                    peer,
                    before.address().getHostAddress(),
                    address.getHostAddress());
            network.reconnect(peer);
            return new Resolved(address, false, now);
        }
        if (before.confirmed() || now - before.since() < RETRY_INTERVAL.toNanos()) {
            return before;
        }
        Contact contact = network.contact(peer);
        if (contact == Contact.SILENT && network.listens(peer)) {
            network.reconnect(peer);
            return new Resolved(address, false, now);
        }
        return new Resolved(address, contact == Contact.ANSWERS, before.since());
    }
}
