package io.ashlar.metadata.raft.protocol;

import io.ashlar.common.config.HostPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;

/**
 * Derives the Raft ids of the group and its peers. Clients know only addresses, so a peer's Raft id
 * is derived from its address, and the Raft group id is the same in every cluster. Clusters are
 * told apart by Ashlar's own cluster id instead.
 */
public final class Group {

    public static final RaftGroupId ID =
            RaftGroupId.valueOf(UUID.fromString("6173686c-6172-4d65-9461-646174610001"));

    private Group() {}

    /** Derives an id without characters that are special in metric and JMX names. */
    public static RaftPeerId peerId(HostPort address) {
        return RaftPeerId.valueOf(address.toString().replaceAll("[^A-Za-z0-9]", "_"));
    }

    public static HostPort address(RaftPeer peer) {
        return HostPort.parse(peer.getAddress());
    }

    public static RaftPeer peer(HostPort address) {
        return RaftPeer.newBuilder().setId(peerId(address)).setAddress(address.toString()).build();
    }

    /** Returns Ratis' state for the group; empty while the peer has no open log. */
    public static Optional<Division> division(RaftServer server) {
        try {
            return Optional.of(server.getDivision(ID));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    public static RaftGroup of(List<HostPort> addresses) {
        return RaftGroup.valueOf(ID, addresses.stream().map(Group::peer).toList());
    }
}
