package io.ashlar.ops.kubernetes.service;

import csi.v1.Csi.Topology;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.model.ServerRow;
import io.grpc.Status;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reports zones as CSI topology, so that Kubernetes schedules pods in zones that have storage
 * servers. Any server can serve any volume, so a volume's topology stays valid when its mirrors
 * move.
 *
 * @param enabled whether topology is reported to Kubernetes; if it is, Kubernetes provisions
 *     nothing until nodes have reported their zones
 */
public record Zones(ClusterCalls cluster, boolean enabled) {

    private static final String KEY = "topology." + Identity.DRIVER + "/zone";

    /** The zone reported for a node without one. */
    private static final String NONE = "none";

    private static final Pattern LABEL = Pattern.compile("\\p{Alnum}([\\w.-]{0,61}\\p{Alnum})?");

    /**
     * A node's topology: the given zone, or else the zone of the server with the same name. A
     * server's name cannot contain dots, so it has '-' in their place.
     */
    public Optional<Topology> ofNode(String name, Optional<String> given) {
        return enabled
                ? Optional.of(topology(given.orElseGet(() -> ofServer(name))))
                : Optional.empty();
    }

    private String ofServer(String name) {
        return servers()
                .filter(row -> row.id().name().equalsIgnoreCase(name.replace('.', '-')))
                .map(ServerRow::zone)
                .findFirst()
                .orElse(NONE);
    }

    /** The zones from which a new volume is accessible; empty for no restriction. */
    public List<Topology> ofVolume(List<Topology> requisite) {
        if (!enabled) {
            return List.of();
        }
        List<Topology> served = served();

        if (!requisite.isEmpty() && Collections.disjoint(served, requisite)) {
            throw new CallFailure(
                    Status.RESOURCE_EXHAUSTED,
                    "no server is in the required topology "
                            + requisite.stream().map(Topology::getSegmentsMap).toList());
        }
        return served;
    }

    /** Whether volumes can be provisioned for this topology. */
    public boolean serves(Topology place) {
        return !enabled || served().contains(place);
    }

    private List<Topology> served() {
        return servers().map(ServerRow::zone).distinct().sorted().map(Zones::topology).toList();
    }

    private Stream<ServerRow> servers() {
        return cluster.listServers().servers().stream();
    }

    private static Topology topology(String zone) {
        if (!LABEL.matcher(zone).matches()) {
            throw new CallFailure(
                    Status.FAILED_PRECONDITION,
                    "zone '%s' is not a valid Kubernetes label: use up to 63 letters, digits, '-', '_' and '.', with a letter or digit at each end"
                            .formatted(zone));
        }
        return Topology.newBuilder().putSegments(KEY, zone).build();
    }
}
