package io.ashlar.ops.backup.store;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The backups to which a retention applies together: those of one volume, and those of the
 * predecessors that it has taken over.
 *
 * @param roots the oldest first
 * @param continued the backups of predecessors whose content the volume continues. The last backup
 *     of any other timeline has data that no later one has
 */
record Chain(List<Root> roots, Set<Root> continued) {

    /** Returns the chain of the volume that has made a backup. */
    static Chain of(VolumeStore store, Takeovers takeovers, Roots all, Root made) {
        List<Root> own = all.of(made.identity());
        List<List<Root>> others =
                Roots.byIdentity(all.readable()).stream()
                        .filter(roots -> !roots.equals(own))
                        .filter(roots -> roots.getLast().disk().equals(made.disk()))
                        .toList();
        Optional<Takeover> takeover =
                others.isEmpty()
                        ? Optional.empty()
                        : made.disk()
                                .flatMap(disk -> takeovers.find(made.backup().cluster(), disk));

        if (takeover.isEmpty()) {
            return new Chain(own, Set.of());
        }
        boolean isSuccessor = takeover.get().volumeId() == made.backup().volumeId();
        List<List<Root>> parts = new ArrayList<>();
        Set<Root> continued = new HashSet<>();
        for (List<Root> roots : others) {
            Optional<Takeover.Predecessor> predecessor = takeover.get().of(roots);
            if (predecessor.isEmpty()) {
                continue;
            }
            if (predecessor.get().isInUse(roots)) {
                store.warn(
                        "cluster %1$s has backed up '%2$s' after this one took over, so its backups are left alone: if it is gone, run 'ashlar backup prune %2$s --cluster %1$s'"
                                .formatted(roots.getLast().backup().cluster(), store.volume()));
                continue;
            }
            parts.add(roots);
            List<Root> states = takeover.get().continued(roots);
            if (isSuccessor && !states.isEmpty()) {
                int timeline = states.getLast().extension().timeline();
                states.stream()
                        .filter(root -> root.extension().timeline() == timeline)
                        .forEach(continued::add);
            }
        }
        return new Chain(takeover.get().join(made.backup().cluster(), parts, own), continued);
    }

    /** Returns the chains of a cluster's volumes. No backup is in two of them. */
    static List<Chain> ofCluster(
            VolumeStore store, Takeovers takeovers, Roots all, Optional<String> cluster) {
        List<Root> roots = all.ofCluster(cluster);
        List<Chain> chains = new ArrayList<>();
        Set<Root> taken = new HashSet<>();
        for (List<Root> volume : List.copyOf(Roots.byIdentity(roots)).reversed()) {
            if (!taken.contains(volume.getLast())) {
                Chain chain =
                        of(store, takeovers, all, volume.getLast())
                                .only(root -> !taken.contains(root));
                taken.addAll(chain.roots);
                chains.addFirst(chain);
            }
        }
        Set<String> others =
                all.readable().stream()
                        .filter(root -> !taken.contains(root))
                        .map(root -> root.backup().cluster())
                        .collect(Collectors.toCollection(TreeSet::new));
        if (!others.isEmpty()) {
            store.warn(
                    "the backups of '%s' from another cluster (%s) are left alone: prune them with --cluster ID"
                            .formatted(store.volume(), String.join(", ", others)));
        }
        return chains;
    }

    Chain only(Predicate<Root> wanted) {
        return new Chain(roots.stream().filter(wanted).toList(), continued);
    }
}
