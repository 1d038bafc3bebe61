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
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A shard's links to the servers of the volumes that it coordinates. On the shard's loop. */
final class Links {

    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    private final Shard shard;
    private final int index;
    private final PeerDialer dialer;
    private final Liveness liveness;
    private final Map<ServerId, Line> lines = new HashMap<>();

    Links(Shard shard, int index, PeerDialer dialer, Liveness liveness) {
        this.shard = shard;
        this.index = index;
        this.dialer = dialer;
        this.liveness = liveness;
    }

    /** Whether the link is up; it is dialled if it was never wanted before. */
    boolean want(ServerId server) {
        shard.wake();
        Line line = lines.get(server);
        if (line == null) {
            line = new Line(server);
            lines.put(server, line);
            line.connecting();
            line.dialling = dialer.dial(server, index, shard.loop(), line);
        }
        return line.link != null;
    }

    /** Whether the link is up. */
    boolean up(ServerId server) {
        Line line = lines.get(server);
        return line != null && line.link != null;
    }

    /** Whether the server knows of roll calls; true while there is no link to it. */
    boolean callsRoll(ServerId server) {
        Line line = lines.get(server);
        return line == null || line.link == null || line.link.callsRoll();
    }

    /** Whether the server knows of snapshots; true while there is no link to it. */
    boolean keepsSnapshots(ServerId server) {
        Line line = lines.get(server);
        return line == null || line.link == null || line.link.keepsSnapshots();
    }

    /** The servers to which links are needed, and whether they are up. */
    Map<ServerId, Boolean> states() {
        Map<ServerId, Boolean> states = new HashMap<>();
        lines.forEach((server, line) -> states.put(server, line.link != null));
        return states;
    }

    void send(ServerId server, ToPeer message) {
        Line line = lines.get(server);
        if (line != null && line.link != null) {
            if (!line.demand.awaiting()) {
                line.demand.await(System.nanoTime());
            }
            line.link.send(message);
        }
    }

    /** Opens and closes probes. */
    void tick() {
        long now = System.nanoTime();
        for (Line line : lines.values()) {
            if (!line.demand.needed(now)) {
                line.closeProbe();
            } else if (line.probe == null) {
                line.probe =
                        dialer.dial(
                                line.server,
                                PeerTarget.PROBE,
                                shard.loop(),
                                new Probe(line.server));
            }
        }
    }

    void close() {
        for (Line line : lines.values()) {
            close(line.dialling, line.server);
            line.closeProbe();
        }
        lines.clear();
    }

    private static void close(@Nullable AutoCloseable dialling, ServerId server) {
        try {
            if (dialling != null) {
                dialling.close();
            }
        } catch (Exception e) { // the contract of AutoCloseable
            LOG.warn("while closing the link to {}", server, e);
        }
    }

    /** Carries no messages: its greeting and its signs of life show that the server runs. */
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

        @Override
        public void received(PeerLink<ToPeer> link, FromPeer message) {}

        @Override
        public void down(PeerLink<ToPeer> link, String reason) {}
    }

    private final class Line implements LinkHandler<ToPeer, FromPeer> {

        private final ServerId server;
        private @Nullable PeerLink<ToPeer> link;
        private @Nullable AutoCloseable dialling;
        private final ProbeDemand demand = new ProbeDemand();
        private @Nullable AutoCloseable probe;

        Line(ServerId server) {
            this.server = server;
        }

        void connecting() {
            long now = System.nanoTime();
            liveness.connecting(server, now);
            demand.await(now);
        }

        void closeProbe() {
            close(probe, server);
            probe = null;
        }

        @Override
        public void connected() {
            if (link == null) {
                connecting();
            }
        }

        @Override
        public void failed(String reason) {
            if (link == null) {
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
                case FromHolder reply -> shard.forwarder().received(server, reply);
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
