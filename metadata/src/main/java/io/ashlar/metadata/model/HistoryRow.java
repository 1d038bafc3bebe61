package io.ashlar.metadata.model;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The load in one interval of a {@link HistoryPeriod}.
 *
 * @param samples how many samples were added up
 * @param servers those that have reported
 * @param volumes at most {@link #MAX_VOLUMES}, chosen by their requests
 * @param truncated whether a volume that is missing may have had I/O
 */
public record HistoryRow(
        long startMillis,
        int samples,
        Map<ServerId, LoadSum> servers,
        Map<VolumeId, LoadSum> volumes,
        boolean truncated) {

    public static final int MAX_VOLUMES = 200;

    /** Drops the least busy volumes, and sorts the maps so that all peers store the same bytes. */
    public HistoryRow {
        if (samples <= 0) {
            throw new IllegalArgumentException("a row of the history needs a sample");
        }
        Map<VolumeId, LoadSum> kept = new TreeMap<>(volumes);
        if (kept.size() > MAX_VOLUMES) {
            List<VolumeId> dropped =
                    kept.keySet().stream()
                            .sorted(
                                    Comparator.comparingLong(
                                            id -> -kept.getOrDefault(id, LoadSum.IDLE).requests()))
                            .skip(MAX_VOLUMES)
                            .toList();
            truncated |= kept.getOrDefault(dropped.getFirst(), LoadSum.IDLE).requests() > 0;
            dropped.forEach(kept::remove);
        }
        volumes = Collections.unmodifiableMap(kept);
        servers = Collections.unmodifiableMap(new TreeMap<>(servers));
    }

    /** Adds a later interval. A volume whose load is unknown in either is unknown in the sum. */
    public HistoryRow plus(HistoryRow later) {
        Map<VolumeId, LoadSum> known = sum(volumes, later.volumes);
        known.keySet().removeIf(id -> of(id).isEmpty() || later.of(id).isEmpty());
        return new HistoryRow(
                startMillis,
                samples + later.samples,
                sum(servers, later.servers),
                known,
                truncated || later.truncated);
    }

    private static <K> Map<K, LoadSum> sum(Map<K, LoadSum> earlier, Map<K, LoadSum> later) {
        Map<K, LoadSum> sum = new HashMap<>(earlier);
        later.forEach((key, load) -> sum.merge(key, load, LoadSum::plus));
        return sum;
    }

    public HistoryRow at(long start) {
        return new HistoryRow(start, samples, servers, volumes, truncated);
    }

    /** Returns the sum of the servers. */
    public LoadSum total() {
        return servers.values().stream()
                .reduce(LoadSum.IDLE, LoadSum::plus)
                .with(
                        servers.values().stream()
                                .flatMap(load -> load.space().stream())
                                .reduce(LoadSum.Space::plus));
    }

    /** Returns a volume's load, if that is known. */
    public Optional<LoadSum> of(VolumeId volume) {
        return Optional.ofNullable(volumes.get(volume))
                .or(() -> Optional.of(LoadSum.IDLE).filter(_ -> !truncated));
    }
}
