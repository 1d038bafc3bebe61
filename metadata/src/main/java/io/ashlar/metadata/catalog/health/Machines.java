package io.ashlar.metadata.catalog.health;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.FailureTolerance;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Groups the reachable servers and metadata peers by machine, which is the host in their addresses.
 * Each process with a loopback address counts as a machine of its own, because a cluster on one
 * machine is a test, in which processes fail and not machines.
 */
final class Machines {

    private final Map<ServerId, String> machines = new HashMap<>();
    private final Margin quorum;
    private final int sparePeers;

    /**
     * Reads the addresses.
     *
     * @param peers all metadata peers, as {@code id@host:port}
     * @param peersDown those that do not answer the leader
     */
    Machines(
            TablesView tables,
            Availability availability,
            List<String> peers,
            Set<String> peersDown) {
        for (ServerRow row : tables.servers().rows()) {
            if (availability.has(row.id())) {
                machines.put(row.id(), machine(row.peerAddress(), row.id().name()));
            }
        }
        List<String> peerMachines =
                peers.stream()
                        .filter(peer -> !peersDown.contains(peer))
                        .map(peer -> machine(LeaderView.address(peer), peer))
                        .toList();
        sparePeers = Math.max(0, peerMachines.size() - (peers.size() / 2 + 1));
        quorum =
                margin(
                        peerMachines.stream().filter(machines::containsValue).toList(),
                        sparePeers,
                        FailureTolerance.Limit.METADATA);
    }

    private static String machine(HostPort address, String process) {
        return address.isLoopback()
                ? "process " + process
                : address.host().toLowerCase(Locale.ROOT);
    }

    /** Returns the reachable servers. */
    Set<ServerId> servers() {
        return machines.keySet();
    }

    /** Returns how many metadata peers may fail. */
    int sparePeers() {
        return sparePeers;
    }

    /** Returns how many servers may fail with the metadata peers on their machines. */
    Margin quorum() {
        return quorum;
    }

    /** Returns how many machines may fail while at least {@code needed} of these servers remain. */
    Margin margin(Set<ServerId> servers, int needed, FailureTolerance.Limit limit) {
        return margin(servers.stream().map(machines::get).toList(), servers.size() - needed, limit);
    }

    /** {@code members} names the machine of each member, of which {@code spare} may be lost. */
    private Margin margin(List<String> members, int spare, FailureTolerance.Limit limit) {
        Map<String, Integer> counts = new HashMap<>();
        members.forEach(machine -> counts.merge(machine, 1, Integer::sum));
        int lost = 0;
        int failures = 0;
        for (int count : counts.values().stream().sorted(Comparator.reverseOrder()).toList()) {
            lost += count;
            if (lost > spare) {
                return new Margin(
                        failures, limit, failures == 0 ? serversAbove(counts, spare) : Set.of());
            }
            failures++;
        }
        return Margin.UNLIMITED;
    }

    private Set<ServerId> serversAbove(Map<String, Integer> counts, int spare) {
        Set<ServerId> servers = new HashSet<>();
        machines.forEach((server, machine) -> {
            if (counts.getOrDefault(machine, 0) > Math.max(0, spare)) {
                servers.add(server);
            }
        });
        return servers;
    }
}
