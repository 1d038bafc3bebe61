package io.ashlar.metadata.raft;

import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.TlsFiles;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a machine's agent has last recorded about the metadata peers. It lets a process find peers
 * that joined after the process was configured. Both lists are empty without the built-in
 * authority.
 *
 * @param group the members of the metadata group
 * @param candidates the peer of each machine, whether it is in the group or a standby
 */
public record ListedPeers(List<HostPort> group, List<PeerAddress> candidates) {

    /** Reads the current state of the TLS directory. */
    public static ListedPeers read(Optional<TlsFiles> tls) {
        return new ListedPeers(
                tls.map(files -> ClusterAddresses.in(files.directory()).metadata())
                        .orElse(List.of()),
                candidates(tls));
    }

    /** Does no I/O. */
    static List<PeerAddress> candidates(Optional<TlsFiles> tls) {
        return tls.flatMap(TlsFiles::machines).stream()
                .flatMap(list -> list.members().stream())
                .map(ListedPeers::peerOf)
                .toList();
    }

    /** A machine's peer listens on the port below that of its agent. */
    private static PeerAddress peerOf(Machine member) {
        HostPort agent = member.agent().orElseThrow();
        return new PeerAddress(member.name(), new HostPort(agent.host(), agent.port() - 1));
    }

    /** Whether the group lacks peers, and there are enough machines to supply them. */
    public boolean mayGrow() {
        return group.size() < MachineList.METADATA_PEERS
                && candidates.size() >= MachineList.METADATA_PEERS;
    }

    /** Returns the addresses at which the group may be, even if it has grown since the record. */
    List<HostPort> possible() {
        return mayGrow() && !group.isEmpty() ? all() : group;
    }

    List<HostPort> all() {
        return Stream.concat(group.stream(), candidates.stream().map(PeerAddress::address))
                .distinct()
                .toList();
    }
}
