package io.ashlar.dataplane.nvme;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Numbers the versions of each host's discovery log, so that all connections of the host to this
 * server see one generation counter. It rises when the log changes. Thread-safe.
 */
final class DiscoveryGenerations {

    private record Version(List<SubsystemDirectory.Port> ports, long generation) {}

    private final int maxHosts;

    /** The host that asked least recently is first. */
    private final SequencedMap<String, Version> hosts = new LinkedHashMap<>();

    private long latest;

    /**
     * Creates an instance.
     *
     * @param maxHosts how many hosts are remembered. The others get a higher generation
     * @param start a number above the generations of this server's earlier processes
     */
    DiscoveryGenerations(int maxHosts, long start) {
        this.maxHosts = maxHosts;
        this.latest = start;
    }

    /** Returns the generation of a host's log that has these ports. */
    synchronized long of(String hostNqn, List<SubsystemDirectory.Port> ports) {
        Version version = hosts.get(hostNqn);
        if (version == null || !version.ports().equals(ports)) {
            version = new Version(ports, ++latest);
        }
        hosts.putLast(hostNqn, version);
        if (hosts.size() > maxHosts) {
            hosts.pollFirstEntry();
        }
        return version.generation();
    }
}
