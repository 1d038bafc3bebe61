package io.ashlar.dataplane.shard;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.coordinator.Liveness;
import io.ashlar.dataplane.message.FromHolder;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.LinkHandler;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.dataplane.net.PeerTarget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages a shard's outgoing connections (links) to other servers. When a server is late in
 * answering, this class opens a second connection to it, a probe, to find out whether its process
 * is still running. It closes links that are no longer used. Runs on the shard's loop.
 */
final class Links {

    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    /** The number of consecutive calls of {@link #closeIdle} that must find a link unused. */
    private static final int IDLE_CHECKS = 2;

    private final Shard shard;
    private final int index;
    private final PeerDialer dialer;
    private final Liveness liveness;
    private final Map<ServerId, ServerLink> byServer = new HashMap<>();

    Links(Shard shard, int index, PeerDialer dialer, Liveness liveness) {
        this.shard = shard;
        this.index = index;
        this.dialer = dialer;
        this.liveness = liveness;
    }

    /** Returns whether the link is up, and starts connecting on first use. */
    boolean want(ServerId server) {
        shard.wake();
        ServerLink entry = byServer.get(server);
        if (entry == null) {
            entry = new ServerLink(server);
            byServer.put(server, entry);
            liveness.forget(server); // the time without a link is not silence of the server

            entry.connecting();
            entry.dial = dialer.dial(server, index, shard.loop(), entry);
        }
        entry.used = true;
        return entry.link != null;
    }

    /** Returns whether the link is up. */
    boolean up(ServerId server) {
        ServerLink entry = byServer.get(server);
        return entry != null && entry.link != null;
    }

    /** Returns the servers to which links are needed, and whether each link is up. */
    Map<ServerId, Boolean> states() {
        Map<ServerId, Boolean> states = new HashMap<>();
        byServer.forEach((server, entry) -> states.put(server, entry.link != null));
        return states;
    }

    void send(ServerId server, ToPeer message) {
        ServerLink entry = byServer.get(server);
        if (entry != null && entry.link != null) {
            entry.used = true;
            if (!entry.demand.awaiting()) {
                entry.demand.await(System.nanoTime());
            }
            entry.link.send(message);
        }
    }

    /** Opens and closes probes. */
    void tick() {
        long now = System.nanoTime();
        for (ServerLink entry : byServer.values()) {
            if (!entry.demand.needed(now)) {
                entry.closeProbe();
            } else if (entry.probe == null) {
                entry.probe =
                        dialer.dial(
                                entry.server,
                                PeerTarget.PROBE,
                                shard.loop(),
                                new Probe(entry.server));
            }
        }
    }

    /**
     * Closes the links that were not needed at this call and the previous one, and have carried no
     * request since the call before that.
     *
     * @param needed whether a coordinator, a forwarding session or a snapshot reader relies on the
     *     link to a server
     */
    void closeIdle(Predicate<ServerId> needed) {
        for (ServerLink entry : List.copyOf(byServer.values())) {
            entry.idleChecks = entry.used || needed.test(entry.server) ? 0 : entry.idleChecks + 1;
            entry.used = false;
            if (entry.idleChecks >= IDLE_CHECKS) {
                LOG.debug("closing the idle link to {}", entry.server);
                byServer.remove(entry.server);
                entry.close();
            }
        }
    }

    void close() {
        byServer.values().forEach(ServerLink::close);
        byServer.clear();
    }

    /**
     * Handles a probe: a connection that carries no requests. The hello message and the heartbeats
     * on it show that the remote process is running.
     */
    private final class Probe implements LinkHandler<ToPeer, FromPeer> {

        private final ServerId server;

        Probe(ServerId server) {
            this.server = server;
        }

        @Override
        public void heard(PeerLink<ToPeer> link) {
            liveness.probed(server, System.nanoTime());
        }

        @Override
        public void up(PeerLink<ToPeer> link) {
            heard(link);
        }
    }

    private final class ServerLink implements LinkHandler<ToPeer, FromPeer> {

        private final ServerId server;
        private @Nullable PeerLink<ToPeer> link;
        private @Nullable Runnable dial;
        private final ProbeDemand demand = new ProbeDemand();
        private @Nullable Runnable probe;

        /** Whether the link was asked for or has carried a request since the last idle check. */
        private boolean used;

        private int idleChecks;

        /** Whether late events of the connection must be ignored. */
        private boolean closed;

        ServerLink(ServerId server) {
            this.server = server;
        }

        void connecting() {
            long now = System.nanoTime();
            liveness.connecting(server, now);
            demand.await(now);
        }

        void close() {
            closed = true;
            link = null;
            if (dial != null) {
                dial.run();
            }
            closeProbe();
        }

        void closeProbe() {
            if (probe != null) {
                probe.run();
                probe = null;
            }
        }

        @Override
        public void connected() {
            if (link == null && !closed) {
                connecting();
            }
        }

        @Override
        public void failed(String reason) {
            if (link == null && !closed) {
                liveness.connectFailed(server, System.nanoTime());
                demand.answered();
            }
        }

        @Override
        public void heard(PeerLink<ToPeer> from) {
            if (from.equals(link)) {
                liveness.heard(server, System.nanoTime());
                demand.answered();
            }
        }

        @Override
        public void up(PeerLink<ToPeer> up) {
            if (closed) {
                return;
            }
            link = up;
            heard(up);
            LOG.info("link to {} is up", server);
            shard.linked(server, true);
        }

        @Override
        public void received(PeerLink<ToPeer> from, FromPeer message) {
            if (!from.equals(link)) {
                return;
            }
            switch (message) {
                case FromMirror reply -> shard.received(reply);
                case FromHolder reply -> shard.leases().forwarder().received(server, reply);
            }
        }

        @Override
        public void down(PeerLink<ToPeer> gone, String reason) {
            if (gone.equals(link)) {
                LOG.info("link to {} is down: {}", server, reason);
                link = null;
                connecting();
                shard.linked(server, false);
            }
        }
    }
}
