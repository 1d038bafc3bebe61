package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Chooses one backup of each volume in a store. All are of one cluster, and volumes that were
 * backed up together get the same instant. The choice does not depend on the volumes that exist, so
 * a repeated restore makes the same one.
 */
public final class RestorePlan {

    /** What the backups of one snapshot group have in common. */
    private record Group(long id, long atMillis) {
        static Group of(Root root) {
            return new Group(root.extension().group(), root.backup().atMillis());
        }
    }

    private record Volume(VolumeStore store, Roots roots) {}

    private final ClusterId own;
    private final String prefix;
    private final SortedMap<String, Volume> volumes = new TreeMap<>();
    private final Map<String, StorageException> unreadable = new HashMap<>();
    private final Map<Group, List<Root>> groups;

    RestorePlan(List<VolumeStore> stores, String prefix, Optional<String> cluster, ClusterId own) {
        this.own = own;
        this.prefix = prefix;
        stores.forEach(this::read);
        String chosen = chooseCluster(cluster);
        volumes.replaceAll((_, volume) -> {
            Set<String> others = volume.roots.clusters();
            others.remove(chosen);
            return new Volume(volume.store, volume.roots.without(others));
        });
        volumes.values()
                .removeIf(volume ->
                        volume.roots.readable().isEmpty() && volume.roots.unreadable().isEmpty());
        this.groups =
                volumes.values().stream()
                        .flatMap(volume -> volume.roots.readable().stream())
                        .filter(RestorePlan::mayBeInGroup)
                        .collect(Collectors.groupingBy(Group::of));
    }

    private void read(VolumeStore store) {
        try {
            volumes.put(store.volume(), new Volume(store, Roots.read(store)));
        } catch (StorageException e) {
            // Any other error may hide a member of a group, or another cluster.
            if (e.code() != ErrorCode.INVALID && e.code() != ErrorCode.CORRUPT) {
                throw e;
            }
            unreadable.put(store.volume(), e);
        }
    }

    private String chooseCluster(Optional<String> wanted) {
        List<Root> roots =
                volumes.values().stream()
                        .filter(volume -> volume.roots.volume().startsWith(prefix))
                        .flatMap(volume -> volume.roots.readable().stream())
                        .filter(root -> !root.backup().cluster().isEmpty())
                        .toList();
        Map<String, Long> newest =
                roots.stream()
                        .map(Root::backup)
                        .collect(
                                Collectors.toMap(
                                        Backup::cluster,
                                        Backup::atMillis,
                                        Math::max,
                                        TreeMap::new));
        if (wanted.filter(newest::containsKey).isPresent()
                || (wanted.isEmpty() && newest.size() < 2)) {
            return wanted.or(() -> newest.keySet().stream().findAny()).orElse("");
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

    private String describe(Map.Entry<String, Long> newest) {
        String cluster = newest.getKey();
        return "; %s%s has its newest from %s"
                .formatted(
                        cluster,
                        Roots.isOf(Optional.of(own), cluster) ? " (this cluster)" : "",
                        Instant.ofEpochMilli(newest.getValue()));
    }

    /**
     * Releases before 0.4.0 did not record groups, and the runs of two schedules can begin in the
     * same millisecond.
     */
    private static boolean mayBeInGroup(Root root) {
        int size = root.extension().groupSize();
        return size > 0
                ? size > 1
                : root.hasGroupSchedule()
                        || root.extension().volume() == null
                        || !root.name()
                                .equals(
                                        Backups.nameAt(
                                                Instant.ofEpochMilli(root.backup().atMillis())));
    }

    /** Lists the volumes with the prefix that have backups, including damaged ones. */
    public List<String> volumes() {
        Set<String> names = new TreeSet<>(volumes.keySet());
        names.addAll(unreadable.keySet());
        return names.stream().filter(name -> name.startsWith(prefix)).toList();
    }

    /**
     * Returns the backup to restore, and warns if that is not the volume's newest.
     *
     * @throws StorageException if the operator must name one
     */
    public Backup backupOf(String volume) {
        List<Root> history = history(volume);
        Root chosen = choose(history);
        for (Root partner : group(chosen)) {
            requireSameInstant(chosen, partner.backup().volume());
        }
        if (!chosen.equals(history.getLast())) {
            volume(volume)
                    .store
                    .warn(
                            "the newer backup %s is passed over: %s is the newest of one instant with the other volumes of its schedule"
                                    .formatted(name(history.getLast()), name(chosen)));
        }
        return chosen.backup();
    }

    /** Whether the newest backup under a name has any data. */
    public boolean hasData(String volume) {
        List<Root> roots = volume(volume).roots.readable();
        return roots.isEmpty() || roots.getLast().backup().data() > 0;
    }

    private Volume volume(String name) {
        if (unreadable.containsKey(name)) {
            throw unreadable.get(name);
        }
        return Objects.requireNonNull(volumes.get(name));
    }

    private List<Root> history(String name) {
        Volume volume = volume(name);
        return new BackupReader(volume.store).history(volume.roots, Optional.empty());
    }

    /** A volume whose schedule has other volumes gets the last backup that all of them have. */
    private Root choose(List<Root> history) {
        List<Root> scheduled =
                history.reversed().stream().takeWhile(Root::hasGroupSchedule).toList();
        Optional<Root> complete = scheduled.stream().filter(this::isOfCompleteRun).findFirst();
        if (complete.isEmpty()
                && scheduled.stream().anyMatch(root -> root.extension().groupSize() > 1)) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "no run of its schedule has a backup of every volume: to restore it alone, run 'ashlar backup restore %s'"
                            .formatted(name(history.getLast())));
        }
        return complete.orElse(history.getLast());
    }

    /** A schedule of one volume counts too, because the volume's group may use another store. */
    private boolean isOfCompleteRun(Root root) {
        int size = root.extension().groupSize();
        return size == 1 ? root.schedule().isPresent() : group(root).size() >= Math.max(2, size);
    }

    private List<Root> group(Root root) {
        return mayBeInGroup(root) ? groups.getOrDefault(Group.of(root), List.of()) : List.of();
    }

    /** The store does not show whether a volume has left its group, or its backups have failed. */
    private void requireSameInstant(Root chosen, String partner) {
        Root other;
        try {
            other = choose(history(partner));
        } catch (StorageException _) {
            return; // the partner is not restored, and reports that itself
        }
        if (other.backup().snapshotId() > chosen.backup().snapshotId()
                && !Group.of(other).equals(Group.of(chosen))) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "%1$s was taken together with '%2$s', whose backup %3$s is later: run 'ashlar backup restore %1$s', and restore '%2$s' from that instant too if they belong together"
                            .formatted(name(chosen), partner, name(other)));
        }
    }

    private static String name(Root root) {
        return root.backup().fullName();
    }
}
