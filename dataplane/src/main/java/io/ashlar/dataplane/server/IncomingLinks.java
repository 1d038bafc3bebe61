package io.ashlar.dataplane.server;

import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.LinkHandler;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.metadata.model.Holder;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes requests from other servers to the shard that owns the mirror or volume. Runs on each
 * link's event loop.
 */
record IncomingLinks(Holder self, Placements placements, List<Shard> shards)
        implements LinkHandler<FromPeer, ToPeer> {

    private static final Logger LOG = LoggerFactory.getLogger(IncomingLinks.class);

    @Override
    public void up(PeerLink<FromPeer> link) {
        // A server never connects to itself. A connection under this server's own name comes from a
        // duplicate process that the metadata group has refused.
        if (link.peer().server().equals(self.server()) && link.peer().nonce() != self.nonce()) {
            LOG.error(
                    "a second process claims to be server '{}', and the metadata group has refused it: was this machine cloned? Give the clone another name and empty directories",
                    self.server());
        }
    }

    @Override
    public void received(PeerLink<FromPeer> link, ToPeer message) {
        switch (message) {
            case ToMirror to ->
                    placements
                            .of(to)
                            .or(() -> forUnknownMirror(to))
                            .ifPresent(shard ->
                                    shard.execute(() -> shard.mirrors().received(link, to)));
            case ToHolder to -> {
                Shard shard = placements.of(to.volume());
                shard.execute(() -> shard.leases().hostedSessions().received(link, to));
            }
        }
    }

    /**
     * Any shard can tell a coordinator that its mirror was deleted. Snapshot readers have epoch 0.
     */
    private Optional<Shard> forUnknownMirror(ToMirror message) {
        return message.epoch() == 0 ? Optional.empty() : Optional.of(shards.getFirst());
    }

    @Override
    public void down(PeerLink<FromPeer> link, String reason) {
        for (Shard shard : shards) {
            shard.execute(() -> {
                shard.mirrors().closed(link);
                shard.leases().hostedSessions().closed(link);
            });
        }
    }
}
