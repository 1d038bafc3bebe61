package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.backup.store.RestorePlan.Choice;
import io.ashlar.ops.backup.store.RestorePlan.LeftOut;
import io.ashlar.ops.backup.store.RestorePlan.Missing;
import io.ashlar.ops.backup.store.RestorePlan.Restorable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes a {@link RestorePlan} from a cluster's record and its backups, which it matches by the ids
 * of the volumes. A backup that is newer than the record overrules it, because the record may not
 * have been updated.
 */
final class RestorePlanner {

    /**
     * A volume of the cluster.
     *
     * @param recorded empty if the record lacks it
     * @param history its backups under all names, the oldest first
     */
    private record Candidate(
            String name,
            long id,
            Optional<DiskIdentity> disk,
            Optional<ClusterRecord.Volume> recorded,
            List<Root> history) {

        RestorePlan.Volume with(Choice choice) {
            return new RestorePlan.Volume(name, id, disk, choice);
        }
    }

    private final RestorePlan.Scope scope;
    private final String own;
    private final Takeovers takeovers;
    private final long untilMillis;
    private final Map<String, Roots> directories = new TreeMap<>();
    private final Map<String, String> unreadable = new TreeMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final String cluster;
    private final Optional<ClusterRecords.Version> record;

    /** The backups until the wanted time, by directory and volume. */
    private final List<List<Root>> series = new ArrayList<>();

    /** Reads the descriptions of all backups, and the record. */
    RestorePlanner(
            List<VolumeStore> stores, ClusterObjects objects, RestorePlan.Scope scope, String own) {
        this.scope = scope;
        this.own = own;
        this.takeovers = new Takeovers(objects);
        this.untilMillis = scope.untilMillis();
        stores.forEach(this::read);
        List<Takeovers.Succession> successions = takeovers.successions();
        this.cluster =
                new ClusterChoice(successions, own, allRoots().toList(), untilMillis)
                        .choose(scope.cluster());
        // A successor may have revoked tokens that this cluster's record still has.
        boolean succeeded =
                successions.stream().anyMatch(each -> each.predecessor().equals(cluster));
        this.record =
                cluster.isEmpty()
                        ? Optional.empty()
                        : new ClusterRecords(objects, cluster, warnings::add)
                                .at(scope.at().map(_ -> Instant.ofEpochMilli(untilMillis)))
                                .map(found ->
                                        succeeded
                                                ? found.with(found.content().withValid(List.of()))
                                                : found);
    }

    private void read(VolumeStore store) {
        try {
            Roots roots = Roots.read(store);
            directories.put(store.volume(), roots);
            series.addAll(
                    Roots.byIdentity(roots.readable().stream().filter(this::isInTime).toList()));
        } catch (StorageException e) {
            // Any other error may hide a member of a group, or another cluster.
            if (e.code() != ErrorCode.INVALID && e.code() != ErrorCode.CORRUPT) {
                throw e;
            }
            unreadable.put(store.volume(), String.valueOf(e.getMessage()));
        }
    }

    /** A manual backup is named just before its snapshot is taken. */
    private boolean isInTime(Root root) {
        return root.backup().atMillis() <= untilMillis
                || scope.at().map(Backups::nameAt).equals(Optional.of(root.name()));
    }

    private Stream<Root> allRoots() {
        return series.stream().flatMap(List::stream);
    }

    RestorePlan plan() {
        Map<DiskIdentity, List<List<Root>>> byDisk = new HashMap<>();
        series.forEach(roots ->
                roots.getLast()
                        .disk()
                        .ifPresent(disk ->
                                byDisk.computeIfAbsent(disk, _ -> new ArrayList<>()).add(roots)));
        List<RestorePlan.Volume> volumes = new ArrayList<>();
        Map<String, List<Candidate>> byName = new TreeMap<>();
        List<Candidate> candidates = candidates(byDisk);
        Set<String> revived = revived(candidates);
        for (Candidate each : candidates) {
            // Under a revived name only the deleted volumes count, and under any other only the
            // rest.
            if (isDeleted(each) == revived.contains(each.name)) {
                byName.computeIfAbsent(each.name, _ -> new ArrayList<>()).add(each);
            } else if (isDeleted(each)) {
                volumes.add(each.with(new LeftOut("it was deleted")));
            }
        }

        List<Candidate> wanted = new ArrayList<>();
        byName.forEach((name, namesakes) ->
                successor(namesakes)
                        .ifPresentOrElse(
                                wanted::add, () -> volumes.add(ambiguous(name, namesakes))));
        CommonInstants instants =
                new CommonInstants(
                        allRoots().toList(), wanted.stream().map(Candidate::history).toList());
        Map<Long, Integer> groupSizes = groupSizes();
        for (Candidate each : wanted) {
            volumes.add(each.with(choose(each, instants, groupSizes, byDisk)));
        }
        volumes.addAll(onlyDamaged(volumes));

        volumes.removeIf(volume -> !scope.includes(volume.name()));
        volumes.sort(Comparator.comparing(RestorePlan.Volume::name));
        return new RestorePlan(cluster, record, List.copyOf(volumes), List.copyOf(warnings));
    }

    /**
     * Returns the names under which a cluster gets its own deleted volumes back: those that no
     * other volume has taken. A namesake without backups has not, because it may be the result of
     * an interrupted attempt, unless the record is an earlier one.
     */
    private Set<String> revived(List<Candidate> candidates) {
        if (!cluster.equals(own)) {
            return Set.of();
        }
        Set<String> names =
                candidates.stream()
                        .filter(this::isDeleted)
                        .map(Candidate::name)
                        .collect(Collectors.toCollection(HashSet::new));
        candidates.stream()
                .filter(each ->
                        !isDeleted(each) && (scope.at().isPresent() || !each.history.isEmpty()))
                .map(Candidate::name)
                .forEach(names::remove);
        return Set.copyOf(names);
    }

    /** Returns the volumes of the record, and the others that the cluster has backed up. */
    private List<Candidate> candidates(Map<DiskIdentity, List<List<Root>>> byDisk) {
        Map<Long, List<List<Root>>> byId = new LinkedHashMap<>();
        for (List<Root> roots : series) {
            Backup last = roots.getLast().backup();
            if (last.cluster().equals(cluster) || last.cluster().isEmpty()) {
                byId.computeIfAbsent(last.volumeId(), _ -> new ArrayList<>()).add(roots);
            }
        }
        List<Candidate> candidates = new ArrayList<>();
        for (ClusterRecord.Volume volume : recorded(ClusterRecord::volumes).toList()) {
            DiskIdentity disk = DiskIdentity.parse(volume.identity());
            List<List<Root>> made = byId.getOrDefault(volume.id(), new ArrayList<>());
            List<List<Root>> matching =
                    made.stream().filter(roots -> isOf(volume, roots.getLast())).toList();
            made.removeAll(matching);
            List<Root> history =
                    withInherited(
                            Root.merge(matching), volume, byDisk.getOrDefault(disk, List.of()));
            if (history.isEmpty() && record.orElseThrow().atMillis() > untilMillis) {
                continue; // it may not have existed yet
            }
            String name =
                    history.isEmpty() || isRecordedAfter(history.getLast())
                            ? volume.name()
                            : history.getLast().backup().volume();
            candidates.add(
                    new Candidate(
                            name, volume.id(), Optional.of(disk), Optional.of(volume), history));
        }
        byId.forEach((id, parts) -> {
            // Without their cluster, equal ids under different names prove nothing.
            Map<Optional<String>, List<List<Root>>> volumes =
                    parts.stream().collect(Collectors.groupingBy(RestorePlanner::nameIfAnonymous));
            volumes.values().stream()
                    .map(Root::merge)
                    .forEach(history -> {
                        Root last = history.getLast();
                        candidates.add(
                                new Candidate(
                                        last.backup().volume(),
                                        id,
                                        last.disk(),
                                        Optional.empty(),
                                        history));
                    });
        });
        return candidates;
    }

    /**
     * Whether a backup with a volume's id is that volume's. The first release did not record the
     * cluster, and a cluster that is rolled back uses ids again.
     */
    private boolean isOf(ClusterRecord.Volume volume, Root root) {
        return root.backup().volume().equals(volume.name())
                || (root.disk().isPresent() && (volume.backedUp() || !isRecordedAfter(root)));
    }

    private static Optional<String> nameIfAnonymous(List<Root> roots) {
        Root last = roots.getLast();
        return Optional.of(last.backup().volume()).filter(_ -> last.disk().isEmpty());
    }

    /** Adds the backups of predecessors that are earlier states of a volume. */
    private List<Root> withInherited(
            List<Root> made, ClusterRecord.Volume volume, List<List<Root>> ofDisk) {
        Root.Identity identity = new Root.Identity(cluster, volume.id());
        List<List<Root>> others =
                ofDisk.stream()
                        .filter(roots -> !roots.getLast().identity().equals(identity))
                        .toList();
        if (others.isEmpty()) {
            return made;
        }
        return takeovers
                .find(cluster, DiskIdentity.parse(volume.identity()))
                .filter(takeover -> takeover.volumeId() == volume.id())
                .map(takeover ->
                        takeover.join(
                                cluster, others.stream().map(takeover::continued).toList(), made))
                .orElse(made);
    }

    private <T> Stream<T> recorded(Function<ClusterRecord, List<T>> part) {
        return record.stream().flatMap(version -> part.apply(version.content()).stream());
    }

    /** Whether the record shows what has happened between a backup and the wanted time. */
    private boolean isRecordedAfter(Root root) {
        return record.filter(version ->
                        version.atMillis() >= root.backup().atMillis()
                                && version.atMillis() <= untilMillis)
                .isPresent();
    }

    private boolean isDeleted(Candidate volume) {
        return volume.recorded.isEmpty() && isRecordedAfter(volume.history.getLast());
    }

    /** Of several volumes with one name, one that was restored in place of the others succeeds. */
    private static Optional<Candidate> successor(List<Candidate> namesakes) {
        Optional<DiskIdentity> disk = namesakes.getFirst().disk;
        boolean related =
                disk.isPresent() && namesakes.stream().allMatch(each -> each.disk.equals(disk));
        return namesakes.size() == 1 || related
                ? namesakes.stream().max(Comparator.comparingLong(Candidate::id))
                : Optional.empty();
    }

    private static RestorePlan.Volume ambiguous(String name, List<Candidate> namesakes) {
        return missing(
                name,
                "several volumes have had this name: restore one of them with 'ashlar backup restore'. The newest backups are "
                        + namesakes.stream()
                                .filter(each -> !each.history.isEmpty())
                                .map(each -> each.history.getLast().backup().fullName())
                                .collect(Collectors.joining(", ")));
    }

    private static RestorePlan.Volume missing(String name, String reason) {
        return new RestorePlan.Volume(name, 0, Optional.empty(), new Missing(reason));
    }

    /** Returns the number of volumes in each volume's backup schedule for this store. */
    private Map<Long, Integer> groupSizes() {
        Map<Long, Integer> sizes = new HashMap<>();
        recorded(ClusterRecord::schedules)
                .filter(each -> each.settings().store().equals(record.orElseThrow().store()))
                .forEach(
                        each -> each.volumes().forEach(id -> sizes.put(id, each.volumes().size())));
        return sizes;
    }

    private Choice choose(
            Candidate volume,
            CommonInstants instants,
            Map<Long, Integer> groupSizes,
            Map<DiskIdentity, List<List<Root>>> byDisk) {
        if (volume.recorded.filter(ClusterRecord.Volume::replica).isPresent()) {
            return volume.history.isEmpty()
                    ? new LeftOut("it was a replica")
                    : new Missing(
                            "it had become a replica: if its primary is lost too, run 'ashlar backup restore %s'"
                                    .formatted(volume.history.getLast().backup().fullName()));
        }
        if (unreadable.containsKey(volume.name)) {
            return new Missing(unreadable.get(volume.name));
        }
        if (volume.history.isEmpty()) {
            return withoutBackup(
                    volume,
                    groupSizes.containsKey(volume.id),
                    volume.disk.map(byDisk::get).orElse(List.of()));
        }
        Root newest = volume.history.getLast();
        Optional<ClusterRecord.Volume> current =
                volume.recorded.filter(_ -> isRecordedAfter(newest));
        try {
            BackupReader.requireNoneLater(damaged(volume), newest.backup(), warnings::add);
            Root chosen =
                    instants.choose(
                            volume.history,
                            current.isPresent() && groupSizes.getOrDefault(volume.id, 1) == 1);
            Backups.Original saved = chosen.settings().named(volume.name);
            return new Restorable(
                    chosen.backup(),
                    current.map(row ->
                                    saved.changedTo(
                                            row.labels(),
                                            VolumeSettings.parseSaved(row.settings())))
                            .orElseGet(() ->
                                    saved.changedTo(
                                            newest.settings().labels(),
                                            newest.settings().settings())),
                    chosen.equals(newest)
                            ? ""
                            : "the newer backup %s is passed over: %s is the newest of one instant with the other volumes of its schedule"
                                    .formatted(
                                            newest.backup().fullName(),
                                            chosen.backup().fullName()));
        } catch (StorageException e) {
            return new Missing(String.valueOf(e.getMessage()));
        }
    }

    private Choice withoutBackup(Candidate volume, boolean scheduled, List<List<Root>> ofDisk) {
        List<Backups.Unreadable> damaged = damaged(volume);
        if (!damaged.isEmpty()) {
            return new Missing(damaged.getLast().description());
        }
        if (!ofDisk.isEmpty()) {
            return new Missing(
                    "it has no backup of its own: restore that of the volume that it replaced by name, such as "
                            + Root.merge(ofDisk).getLast().backup().fullName());
        }
        String reason =
                "it has no backup in this store" + (scope.at().isPresent() ? " until then" : "");
        return scheduled ? new Missing(reason) : new LeftOut(reason);
    }

    /** Returns the damaged backups that may be this volume's, and from before the wanted time. */
    private List<Backups.Unreadable> damaged(Candidate volume) {
        return Stream.concat(
                        volume.history.stream().map(root -> root.backup().volume()),
                        Stream.of(volume.name))
                .distinct()
                .flatMap(this::damaged)
                .toList();
    }

    private Stream<Backups.Unreadable> damaged(String directory) {
        return Optional.ofNullable(directories.get(directory)).stream()
                .flatMap(roots -> roots.unreadable().stream())
                .filter(root ->
                        scope.at().isEmpty() || !BackupReader.isNamedLater(root, untilMillis));
    }

    /**
     * Returns the directories in which nothing is readable, and which the plan does not explain.
     */
    private List<RestorePlan.Volume> onlyDamaged(List<RestorePlan.Volume> planned) {
        Map<String, String> reasons = new TreeMap<>(unreadable);
        directories.forEach((name, roots) -> {
            if (roots.readable().isEmpty()) {
                damaged(name).forEach(root -> reasons.put(name, root.description()));
            }
        });
        planned.forEach(volume -> reasons.remove(volume.name()));
        return reasons.entrySet().stream()
                .map(each -> missing(each.getKey(), each.getValue()))
                .toList();
    }
}
