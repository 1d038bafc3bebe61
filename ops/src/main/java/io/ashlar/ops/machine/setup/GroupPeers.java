package io.ashlar.ops.machine.setup;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.raft.PeerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The members of the metadata group, as {@code id@host:port}, or as an address if the leader knows
 * no id.
 */
public record GroupPeers(List<String> names) {

    public static GroupPeers read(MetadataClient metadata) {
        return new GroupPeers(metadata.peers());
    }

    List<HostPort> addresses() {
        return names.stream().map(PeerAddress::addressOf).toList();
    }

    /**
     * Returns the peers of a machine, including one from before it was replaced, if the leader
     * still has its id.
     */
    List<HostPort> named(String machine) {
        return names.stream()
                .filter(peer -> peer.startsWith(machine + "@"))
                .map(PeerAddress::addressOf)
                .toList();
    }

    /**
     * Returns the peers that a member's revocation would cut off. In an adopted cluster, their ids
     * need not be the machines' names, so the id decides only if the address does not.
     */
    public List<HostPort> on(String machine, List<Machine> members) {
        return addresses().stream()
                .filter(peer ->
                        onlyMemberAt(peer, members)
                                .map(machine::equals)
                                .orElseGet(() -> named(machine).contains(peer)))
                .toList();
    }

    private static Optional<String> onlyMemberAt(HostPort peer, List<Machine> members) {
        List<String> found =
                members.stream()
                        .filter(member ->
                                member.agent().orElseThrow().host().equalsIgnoreCase(peer.host()))
                        .map(Machine::name)
                        .toList();
        return found.size() == 1 && !peer.isLoopback()
                ? Optional.of(found.getFirst())
                : Optional.empty();
    }

    /**
     * Refuses to replace a machine whose peer still listens, because the majority may depend on it.
     *
     * @param taken the addresses at which its replacement listens
     */
    void requireStopped(String machine, List<Machine> members, List<HostPort> taken) {
        List<HostPort> running = new ArrayList<>(on(machine, members));
        running.removeAll(taken);
        running.removeAll(PortProbe.blocked(running));
        if (!running.isEmpty()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "the metadata peer of machine '%s' is alive at %s: only a dead machine can be replaced"
                            .formatted(machine, running.getFirst()));
        }
    }

    List<HostPort> unnamed() {
        return names.stream()
                .filter(peer -> !peer.contains("@"))
                .map(PeerAddress::addressOf)
                .toList();
    }
}
