package io.ashlar.metadata.model;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the servers through which NVMe hosts reach a volume and its snapshots. A host keeps
 * retrying a path that is no longer listed, so the choice must rarely change. It therefore depends
 * on where mirrors are placed and which servers are draining, but not on the lease, on in-sync
 * sets, or on which servers are up.
 */
public final class NvmePaths {

    /** The number of paths that a host gets, if enough servers listen for NVMe. */
    public static final int COUNT = 3;

    private NvmePaths() {}

    /** Returns the paths of a volume, best first. */
    public static List<NvmePort> of(VolumeView view, Collection<ServerRow> servers) {
        Stream<ServerId> placed =
                view.extents().stream()
                        .flatMap(extent -> extent.mirrors().stream())
                        .map(id -> view.location(id).server());
        return of(view.volume().id(), placed, servers);
    }

    /**
     * Returns the paths of a volume, best first.
     *
     * @param placed the server of each mirror, in the order of the extents. It is read only until
     *     enough servers are found. The mirrors of one extent are spread over zones, and so are the
     *     paths
     */
    public static List<NvmePort> of(
            VolumeId volume, Stream<ServerId> placed, Collection<ServerRow> servers) {
        Map<ServerId, ServerRow> listening = new HashMap<>();
        servers.stream()
                .filter(row -> row.nvme().isPresent())
                .forEach(row -> listening.put(row.id(), row));
        List<ServerId> mirrors =
                placed.filter(listening::containsKey)
                        .distinct()
                        .limit(Math.min(COUNT, listening.size()))
                        .toList();
        List<ServerRow> chosen = new ArrayList<>();
        mirrors.forEach(id -> chosen.add(Objects.requireNonNull(listening.remove(id))));
        List<ServerRow> others =
                listening.values().stream()
                        .sorted(
                                Comparator.comparing(ServerRow::draining)
                                        .thenComparingLong(row -> weight(volume, row)))
                        .toList();
        chosen.addAll(others.stream().limit(COUNT - chosen.size()).toList());
        if (chosen.stream().noneMatch(ServerRow::alive)) {
            others.stream()
                    .filter(ServerRow::alive)
                    .findFirst()
                    .ifPresent(row -> chosen.set(chosen.size() - 1, row));
        }
        return new CoordinatorChoice(volume, Optional.empty(), Set.copyOf(mirrors))
                .order(chosen, _ -> false).stream().map(row -> row.nvme().orElseThrow()).toList();
    }

    /** Rendezvous hashing: adding or removing a server changes at most one path of a volume. */
    private static long weight(VolumeId volume, ServerRow server) {
        long key = volume.value() * NvmePort.SLOTS + server.nvme().orElseThrow().slot();
        long mixed = (key ^ (key >>> 30)) * 0xBF58476D1CE4E5B9L;
        return (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    }
}
