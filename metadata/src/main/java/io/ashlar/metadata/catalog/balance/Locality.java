package io.ashlar.metadata.catalog.balance;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Finds the extents that have no mirror on their coordinator's server, although the volume's owner
 * has been on that machine for the repair delay. It examines the attached volumes in rounds, a part
 * in each pass. Times are nanoseconds of a monotonic clock. Not thread-safe.
 */
final class Locality {

    private static final long ROUND_INTERVAL = Duration.ofSeconds(5).toNanos();

    /** The most volumes and extents that a pass reads, together. */
    private static final int MAX_ROWS_PER_PASS = 512;

    /**
     * An extent that should get a mirror on a server.
     *
     * @param mirrors those that can move now
     */
    record Remote(ServerId server, List<MirrorModel> mirrors) {}

    /** Since when an owner has been seen on a server's machine. */
    private record Stay(ServerId server, long since) {}

    private final Map<VolumeId, Stay> stays = new HashMap<>();
    private final ArrayDeque<VolumeId> volumes = new ArrayDeque<>();
    private final ArrayDeque<ExtentId> extents = new ArrayDeque<>();

    /** The extents that this round has found, and that wait for their turn to move. */
    private final Set<ExtentId> waiting = new LinkedHashSet<>();

    private OptionalLong nextRound = OptionalLong.empty();

    void restart() {
        stays.clear();
        volumes.clear();
        extents.clear();
        waiting.clear();
        nextRound = OptionalLong.empty();
    }

    List<Remote> next(TablesView tables, ClusterModel model, long now) {
        if (volumes.isEmpty() && extents.isEmpty() && now - nextRound.orElse(now) >= 0) {
            nextRound = OptionalLong.of(now + ROUND_INTERVAL);
            waiting.clear();
            stays.keySet().retainAll(model.owners().attached());
            model.owners().attached().stream().sorted().forEach(volumes::add);
        }
        List<ExtentId> candidates = new ArrayList<>(waiting);
        for (int left = MAX_ROWS_PER_PASS; left > 0; left--) {
            if (!extents.isEmpty()) {
                candidates.add(extents.remove());
            } else if (!volumes.isEmpty()) {
                tables.volumes()
                        .get(volumes.remove())
                        .ifPresent(volume -> examine(tables, model, volume, now));
            }
        }
        waiting.clear();
        List<Remote> found = new ArrayList<>();
        for (ExtentId extent : candidates) {
            Optional<Remote> remote =
                    tables.extents().get(extent).flatMap(row -> remote(tables, model, row));
            remote.ifPresent(found::add);
            if (remote.isPresent() && waiting.size() < MAX_ROWS_PER_PASS) {
                waiting.add(extent);
            }
        }
        return found;
    }

    private void examine(TablesView tables, ClusterModel model, VolumeRow volume, long now) {
        Optional<ServerId> server = localCoordinator(model, volume);
        if (server.isEmpty() || model.serverCount() <= volume.policy().mirrors()) {
            stays.remove(volume.id());
            return;
        }
        Stay stay =
                stays.merge(
                        volume.id(),
                        new Stay(server.get(), now),
                        (old, seen) -> old.server.equals(seen.server) ? old : seen);
        if (now - stay.since >= tables.cluster().settings().repairAfter().toNanos()) {
            extents.addAll(volume.extents());
        }
    }

    /** Only the coordinator reads from the mirrors. */
    private static Optional<ServerId> localCoordinator(ClusterModel model, VolumeRow volume) {
        return volume.lease()
                .holder()
                .map(Holder::server)
                .filter(server -> model.owners().isAt(volume, server));
    }

    private Optional<Remote> remote(TablesView tables, ClusterModel model, ExtentRow row) {
        return Optional.ofNullable(stays.get(row.volume()))
                .map(Stay::server)
                .filter(server ->
                        row.mirrors().stream()
                                .noneMatch(mirror -> Views.serverOf(tables, mirror).equals(server)))
                .filter(server ->
                        localCoordinator(model, model.volume(row.volume()))
                                .equals(Optional.of(server)))
                .map(server -> new Remote(server, model.movable(row)));
    }
}
