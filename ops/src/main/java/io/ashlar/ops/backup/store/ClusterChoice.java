package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Decides which of the clusters in a store a restore means, and never guesses. */
final class ClusterChoice {

    private final String own;
    private final List<Takeovers.Succession> successions;

    /** The time of each cluster's last backup or takeover. */
    private final Map<String, Long> newest = new TreeMap<>();

    /** Considers only these backups, and the takeovers until {@code untilMillis}. */
    ClusterChoice(List<Takeovers.Succession> all, String own, List<Root> roots, long untilMillis) {

        this.own = own;
        this.successions = all.stream().filter(each -> each.atMillis() <= untilMillis).toList();
        roots.stream()
                .map(Root::backup)
                .filter(backup -> !backup.cluster().isEmpty())
                .forEach(backup -> newest.merge(backup.cluster(), backup.atMillis(), Math::max));
        successions.forEach(each -> newest.merge(each.successor(), each.atMillis(), Math::max));
    }

    /**
     * Returns the wanted cluster, or else the only one without a successor. It is empty if no
     * backup records its cluster.
     *
     * @throws StorageException {@code WRONG_CLUSTER} with the choices
     */
    String choose(Optional<String> wanted) {
        List<String> candidates =
                wanted.map(id -> List.of(id).stream().filter(newest::containsKey).toList())
                        .orElseGet(this::current);
        if (candidates.size() == 1 || (newest.isEmpty() && wanted.isEmpty())) {
            return candidates.stream().findAny().orElse("");
        }
        throw new StorageException(
                ErrorCode.WRONG_CLUSTER,
                "this store has %s: choose one with --cluster ID%s"
                        .formatted(
                                wanted.map(id -> "no such backup of cluster " + id)
                                        .orElse("the backups of several clusters"),
                                newest.entrySet().stream()
                                        .map(this::describe)
                                        .collect(Collectors.joining())));
    }

    private List<String> current() {
        return newest.keySet().stream().filter(id -> !isReplaced(id)).toList();
    }

    /** A cluster that has made a backup after the takeover is still in use. */
    private boolean isReplaced(String cluster) {
        return successions.stream()
                .anyMatch(each ->
                        each.predecessor().equals(cluster)
                                && each.atMillis() >= newest.getOrDefault(cluster, 0L));
    }

    private String describe(Map.Entry<String, Long> cluster) {
        return "; %s%s has its newest from %s"
                .formatted(
                        cluster.getKey(),
                        cluster.getKey().equals(own) ? " (this cluster)" : "",
                        Instant.ofEpochMilli(cluster.getValue()));
    }
}
