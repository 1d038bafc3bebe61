package io.ashlar.ops.backup.store;

import io.ashlar.metadata.model.DiskIdentity;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records in a store which clusters have taken over the backups of others, by a restore or a
 * promotion. A missing or damaged object only keeps a cluster from pruning the earlier backups.
 */
public final class Takeovers {

    /**
     * Says that a cluster has taken over all volumes of another. The names of the components are
     * part of the store's format.
     */
    record Succession(String predecessor, String successor, long atMillis) {}

    private final ClusterObjects objects;

    Takeovers(ClusterObjects objects) {
        this.objects = objects;
    }

    /**
     * Lets a cluster continue and prune the backups of one volume of another, and those that the
     * other had taken over.
     *
     * @param contentMillis the instant of the content that the volume began with; 0 if it is
     *     unknown
     */
    public void takeOver(
            String cluster, String from, DiskIdentity disk, long contentMillis, long nowMillis) {
        Set<String> clusters = new TreeSet<>(Set.of(from));
        find(from, disk).ifPresent(earlier -> clusters.addAll(earlier.clusters()));
        objects.write(
                takeover(cluster, disk),
                new Takeover(clusters, contentMillis, Math.max(contentMillis, nowMillis)));
    }

    public boolean hasTakenOver(String cluster, DiskIdentity disk) {
        return find(cluster, disk).isPresent();
    }

    Optional<Takeover> find(String cluster, DiskIdentity disk) {
        return cluster.isEmpty()
                ? Optional.empty()
                : objects.read(takeover(cluster, disk), Takeover.class);
    }

    /** Whether a cluster has taken over any volume. */
    boolean hasAny(String cluster) {
        return !objects.list(takeovers(cluster)).isEmpty();
    }

    private String takeovers(String cluster) {
        return objects.directory(cluster) + "takeovers/";
    }

    private String takeover(String cluster, DiskIdentity disk) {
        return takeovers(cluster) + disk.uuid();
    }

    /** Records that a cluster has everything of another, so that a later restore chooses it. */
    public void succeed(String cluster, String predecessor, long nowMillis) {
        objects.write(
                objects.directory("successions") + predecessor + "-" + cluster,
                new Succession(predecessor, cluster, nowMillis));
    }

    List<Succession> successions() {
        return objects.list(objects.directory("successions")).stream()
                .flatMap(object -> objects.read(object, Succession.class).stream())
                .toList();
    }

    /** Runs the steps that follow a promotion, unless they have been completed before. */
    public void oncePerPromotion(String cluster, String promotion, Runnable steps) {
        String object = objects.directory(cluster) + "promotions/" + promotion;
        if (objects.read(object, String.class).isEmpty()) {
            steps.run();
            objects.write(object, promotion);
        }
    }
}
