package io.ashlar.ops.backup.store;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.DiskIdentity;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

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
     * @param volume the cluster's own volume
     * @param fromVolume the id in the other cluster of the volume whose content it began with
     * @param contentMillis the instant of that content; 0 if that is unknown
     */
    public void takeOver(
            String cluster,
            VolumeId volume,
            String from,
            long fromVolume,
            DiskIdentity disk,
            long contentMillis,
            long nowMillis) {
        Optional<Takeover> before = find(from, disk);
        // A volume that has replaced the successor in the other cluster continues nothing.
        long inheritedMillis =
                before.filter(found -> found.volumeId() == fromVolume).isPresent()
                        ? contentMillis
                        : 0;
        Map<String, Takeover.Predecessor> all =
                new TreeMap<>(before.map(Takeover::predecessors).orElse(Map.of()));
        all.replaceAll((_, earlier) ->
                new Takeover.Predecessor(
                        earlier.volumeId(),
                        Math.min(inheritedMillis, earlier.contentMillis()),
                        earlier.atMillis()));
        all.put(
                from,
                new Takeover.Predecessor(
                        fromVolume, contentMillis, Math.max(contentMillis, nowMillis)));
        objects.write(takeover(cluster, disk), new Takeover(volume.value(), all));
    }

    /**
     * If a cluster has taken a volume over from another, directly or through others, returns the
     * last instant of the other's content that it has, or 0 if that is unknown.
     */
    public Optional<Long> contentMillis(String cluster, DiskIdentity disk, String from) {
        return find(cluster, disk)
                .map(found -> found.predecessors().get(from))
                .map(Takeover.Predecessor::contentMillis);
    }

    public boolean hasTakenOver(String cluster, DiskIdentity disk, String from) {
        return contentMillis(cluster, disk, from).isPresent();
    }

    Optional<Takeover> find(String cluster, DiskIdentity disk) {
        return cluster.isEmpty()
                ? Optional.empty()
                : objects.read(takeover(cluster, disk), Takeover.class);
    }

    private String takeover(String cluster, DiskIdentity disk) {
        return objects.directory(cluster) + "takeovers/" + disk.uuid();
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

    /** Returns a cluster, and all that it has succeeded, directly or through others. */
    Set<String> lineage(String cluster) {
        List<Succession> all = successions();
        Set<String> lineage = new HashSet<>(Set.of(cluster));
        for (int i = 0; i < all.size(); i++) {
            all.stream()
                    .filter(each -> lineage.contains(each.successor))
                    .map(Succession::predecessor)
                    .toList()
                    .forEach(lineage::add);
        }
        return lineage;
    }

    /**
     * Runs steps unless they have been completed before, so that what an operator has removed since
     * stays removed.
     *
     * @param steps returns whether all have succeeded
     */
    public void once(String cluster, String name, BooleanSupplier steps) {
        String object = objects.directory(cluster) + "done/" + name;
        if (objects.read(object, String.class).isEmpty() && steps.getAsBoolean()) {
            objects.write(object, name);
        }
    }
}
