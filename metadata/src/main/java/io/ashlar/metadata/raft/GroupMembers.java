package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.Group;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * The members of one Raft configuration with their names, cached because every query needs them.
 *
 * @param names each member as {@code id@host:port}, or as its address if its id is unknown ({@link
 *     PeerNames#of})
 * @param named the elements of {@code names}, keyed by the member's address
 * @param ids each member's id, or its address if its id is unknown ({@link PeerNames#id}), keyed by
 *     its Raft id
 */
record GroupMembers(
        List<RaftPeer> peers,
        List<String> names,
        Map<HostPort, String> named,
        Map<RaftPeerId, String> ids) {
    static final GroupMembers NONE = of(List.of(), new PeerNames(List.of()));

    static GroupMembers of(List<RaftPeer> peers, PeerNames known) {
        Map<HostPort, String> named = new LinkedHashMap<>();
        Map<RaftPeerId, String> ids = new HashMap<>();
        for (RaftPeer peer : peers) {
            HostPort address = Group.address(peer);
            named.put(address, known.of(List.of(address)).getFirst());
            ids.put(peer.getId(), known.id(address));
        }
        return new GroupMembers(peers, List.copyOf(known.of(named.keySet())), named, ids);
    }
}
