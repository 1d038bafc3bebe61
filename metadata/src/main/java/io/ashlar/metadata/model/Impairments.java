package io.ashlar.metadata.model;

import io.ashlar.common.id.ServerId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The parts of a cluster that still work, but much worse than their peers.
 *
 * @param servers the impaired servers, which the cluster avoids
 * @param paths the pairs of servers between which large packets are lost, if neither is known to be
 *     the cause
 * @param slowPeers the metadata peers that store log entries late, as {@code id@host:port}
 */
public record Impairments(Map<ServerId, Fault> servers, List<Path> paths, Set<String> slowPeers) {

    public static final Impairments NONE = new Impairments(Map.of(), List.of(), Set.of());

    /** The causes. An earlier one can have the symptoms of the later ones. */
    public enum Cause {
        STARVED_PROCESSOR,
        LARGE_PACKETS_LOST,
        FLAPPING_LINK,
        PACKET_LOSS,
        SLOW_LINK
    }

    /**
     * The fault of one server.
     *
     * @param micros its wait for a processor, or the transfer time of a probe on its slow link; 0
     *     for the other causes
     */
    public record Fault(Cause cause, int micros) {}

    /** Two servers, in the order of their names. */
    public record Path(ServerId first, ServerId second) {}

    /** Copies the collections. */
    public Impairments {
        servers = Map.copyOf(servers);
        paths = List.copyOf(paths);
        slowPeers = Set.copyOf(slowPeers);
    }

    /** Returns the problem that describes a server's fault, if it is impaired. */
    public static Optional<Problem> problemOf(ServerId server, List<Problem> problems) {
        return problems.stream()
                .filter(problem ->
                        problem.is(ProblemKind.FAULTY_LINK) || problem.is(ProblemKind.CPU_STARVED))
                .filter(problem -> problem.subject().equals(server.name()))
                .findFirst();
    }

    /** Whether the server is impaired. */
    public boolean has(ServerId server) {
        return servers.containsKey(server);
    }

    /** Returns a copy with these slow metadata peers. */
    public Impairments withSlowPeers(Set<String> peers) {
        return new Impairments(servers, paths, peers);
    }
}
