package io.ashlar.metadata.model;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Orders servers by how well they suit as a volume's coordinator. Clients, handovers and background
 * work all use this rule. In order of importance, it prefers:
 *
 * <ol>
 *   <li>servers in service, and then draining servers, over those in maintenance mode;
 *   <li>the lease holder;
 *   <li>servers on the client's machine;
 *   <li>servers with an in-sync mirror of the volume.
 * </ol>
 *
 * <p>A hash of the volume's id orders servers that are equal in all of these.
 *
 * @param holder the server that holds the lease, if it should keep it
 * @param mirrors the servers that have an in-sync mirror of the volume
 */
public record CoordinatorChoice(VolumeId volume, Optional<ServerId> holder, Set<ServerId> mirrors) {

    /** 2^64 divided by the golden ratio. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** Returns the choice for a volume as it is now. */
    public static CoordinatorChoice of(VolumeView view) {
        Set<ServerId> mirrors = new HashSet<>();
        for (ExtentRow extent : view.extents()) {
            for (MirrorId mirror : extent.inSync()) {
                mirrors.add(view.location(mirror).server());
            }
        }
        VolumeRow volume = view.volume();
        return new CoordinatorChoice(
                volume.id(), volume.lease().holder().map(Holder::server), mirrors);
    }

    /** Returns the best of the candidates for work without a client. */
    public Optional<ServerId> best(Collection<ServerRow> candidates) {
        return order(candidates, _ -> false).stream().findFirst().map(ServerRow::id);
    }

    /**
     * Returns the candidates, best first. The result does not depend on their order.
     *
     * @param local whether a server runs on the client's machine
     */
    public List<ServerRow> order(Collection<ServerRow> candidates, Predicate<ServerRow> local) {
        Map<Integer, List<ServerRow>> byRank = new TreeMap<>();
        for (ServerRow server : candidates) {
            byRank.computeIfAbsent(rank(server, local), _ -> new ArrayList<>()).add(server);
        }
        return byRank.values().stream().flatMap(equal -> byHash(equal).stream()).toList();
    }

    private int rank(ServerRow server, Predicate<ServerRow> local) {
        return (server.inMaintenance() ? 16 : 0)
                + (server.inService() ? 0 : 8)
                + (holder.equals(Optional.of(server.id())) ? 0 : 4)
                + (local.test(server) ? 0 : 2)
                + (mirrors.contains(server.id()) ? 0 : 1);
    }

    /**
     * Permutes servers by Fibonacci hashing. Volume ids are consecutive, and this hash spreads such
     * ids almost exactly evenly, which a random hash does not. The remainder of the id would too,
     * but it also selects the volume's shard, so that each server would use only some of its
     * shards.
     */
    private List<ServerRow> byHash(List<ServerRow> servers) {
        List<ServerRow> left = new ArrayList<>(servers);
        left.sort(Comparator.comparing(ServerRow::id));
        List<ServerRow> ordered = new ArrayList<>();
        long fraction = volume.value() * GOLDEN_RATIO;
        while (!left.isEmpty()) {
            int count = left.size();
            ordered.add(left.remove((int) Math.unsignedMultiplyHigh(fraction, count)));
            fraction *= count; // so that the volumes of a failed server spread too
        }
        return ordered;
    }
}
