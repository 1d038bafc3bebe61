package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.metadata.model.DiskIdentity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The result of listing and reading the roots (the objects that describe backups) under one volume
 * name. Several volumes may have had that name.
 *
 * @param readable the intact roots, grouped by volume; volumes and their backups are sorted oldest
 *     first
 * @param unreadable the backups whose root is damaged
 * @param listed the names of all listed objects that may be roots, including damaged roots and
 *     stray files
 * @param labelled whether the store has an intact {@link StoreLabel} for this volume name
 */
record Roots(
        String volume,
        List<Root> readable,
        List<Backups.Unreadable> unreadable,
        List<String> listed,
        boolean labelled) {
    private static final int IN_FLIGHT = 16;
    private static final int MAX_ROOT_BYTES = 16 << 20;

    /** Files that desktops, editors and people leave in a directory. */
    private static final Pattern STRAY_NAME =
            Pattern.compile("(?i).*\\.(db|ini|txt|md|html?|log|tmp|bak|part|json|xml)");

    private static final Pattern TEXT = Pattern.compile("[\\p{Print}\\s]+");

    /**
     * Reads all roots. A missing or damaged label is tolerated if at least one root can be decoded
     * with the given key.
     *
     * @throws StorageException {@code INVALID} if the key is wrong
     */
    static Roots read(VolumeStore store) {
        Optional<StoreLabel> label = StoreLabel.read(store);
        List<String> listed = names(store);
        List<Root> readable = new ArrayList<>();
        List<Backups.Unreadable> unreadable = new ArrayList<>();
        try (Ahead<Runnable> reading = store.ahead(IN_FLIGHT, Runnable::run)) {
            for (String name : listed) {
                reading.add(() -> {
                    try {
                        Optional<Root> root = read(store, name, label.isPresent());
                        return () -> root.ifPresent(readable::add);
                    } catch (StorageException e) {
                        if (!VolumeStore.isDamage(e)) {
                            throw e;
                        }
                        return () ->
                                unreadable.add(
                                        new Backups.Unreadable(
                                                store.volume(),
                                                name,
                                                String.valueOf(e.getMessage())));
                    }
                });
            }
            reading.finish();
        }
        boolean labelled = label.equals(Optional.of(StoreLabel.expected(store)));
        if (readable.size() < listed.size() || (label.isPresent() && !labelled)) {
            store.suggestRewind();
        }
        if (!labelled && readable.isEmpty()) {
            if (label.isPresent()) {
                throw label.get().mismatch(store);
            }
            if (!unreadable.isEmpty()) {
                throw new StorageException(
                        ErrorCode.CORRUPT,
                        "%s is missing or damaged, so the key cannot be checked, and no backup of '%s' can be read with it: is --key right?"
                                .formatted(store.label(), store.volume()));
            }
        }
        return new Roots(
                store.volume(), sorted(readable), List.copyOf(unreadable), listed, labelled);
    }

    /** The names of the objects that may be roots. */
    static List<String> names(VolumeStore store) {
        return store.objects().list(store.roots()).stream()
                .filter(entry -> entry.bytes() <= MAX_ROOT_BYTES)
                .map(entry -> entry.name().substring(store.roots().length()))
                .filter(ObjectNames::isValid)
                .toList();
    }

    /**
     * Reads one root; empty if the object is a stray file, or was deleted since it was listed. A
     * root counts as damaged only if two attempts fail.
     */
    static Optional<Root> read(VolumeStore store, String name, boolean labelled) {
        String object = store.root(name);
        try {
            return Optional.of(decode(store, name, store.objects().read(object)));
        } catch (StorageException first) {
            if (!VolumeStore.isDamage(first)) {
                throw first;
            }
        }
        Optional<ObjectStore.Entry> listed =
                store.objects().list(object).stream()
                        .filter(entry -> entry.name().equals(object))
                        .findAny();
        if (listed.isEmpty()) {
            return Optional.empty();
        }
        byte[] bytes = store.objects().read(object);
        if (!PackForm.hasMagic(bytes) && bytes.length != listed.get().bytes()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "the store lists %s with %s bytes, but returns %s: check for a proxy, and try again"
                            .formatted(object, listed.get().bytes(), bytes.length));
        }
        return !PackForm.hasMagic(bytes) && (!labelled || isStray(name, bytes))
                ? Optional.empty()
                : Optional.of(decode(store, name, bytes));
    }

    /**
     * Decodes a root. A root that was renamed, or moved to another volume's directory, is reported
     * as damaged, so that pruning deletes no packs. A moved root is unusable because its maps refer
     * to packs by their full path.
     */
    private static Root decode(VolumeStore store, String name, byte[] bytes) {
        Root root = Root.decode(store.form(), store.root(name), bytes);
        if (!root.name().equals(name)) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "the root of backup '%s' was renamed or copied to '%s'"
                            .formatted(root.name(), name));
        }
        if (!root.backup().volume().equals(store.volume())) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "it is a backup of volume '%s', and can be used only in a directory with exactly that name"
                            .formatted(root.backup().volume()));
        }
        return root;
    }

    private static boolean isStray(String name, byte[] bytes) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        return STRAY_NAME.matcher(name).matches()
                || (TEXT.matcher(text).matches() && !"ASHBACK1".startsWith(text));
    }

    /**
     * Sorts roots by cluster, then by volume, then by age, the oldest first. Clusters and volumes
     * are ordered by the sequence number of their last backup, because a rename can give a name to
     * an older volume. Roots of earlier releases have no sequence number: timestamps then decide
     * between clusters, and ids between volumes.
     */
    private static List<Root> sorted(List<Root> roots) {
        Comparator<Root> made =
                Comparator.comparingLong(Root::sequence)
                        .thenComparingLong(root -> root.backup().atMillis());
        Map<Root.Identity, Long> lastSequence =
                roots.stream().collect(Collectors.toMap(Root::identity, Root::sequence, Math::max));
        Comparator<Root> inCluster =
                Comparator.comparingLong(
                                (Root root) -> lastSequence.getOrDefault(root.identity(), 0L))
                        .thenComparingLong(root -> root.backup().volumeId())
                        .thenComparing(Root.OLDEST_FIRST);
        return roots.stream()
                .collect(Collectors.groupingBy(root -> root.backup().cluster()))
                .values()
                .stream()
                .sorted(Comparator.comparing(group -> Collections.max(group, made), made))
                .flatMap(group -> group.stream().sorted(inCluster))
                .toList();
    }

    static Collection<List<Root>> byIdentity(List<Root> roots) {
        return roots.stream()
                .collect(
                        Collectors.groupingBy(
                                Root::identity, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    List<Root> of(Root.Identity identity) {
        return readable.stream().filter(root -> root.identity().equals(identity)).toList();
    }

    /**
     * Returns the backups of the only volume that has had this name. A volume that a restore has
     * made in place of another one succeeds it, but only for its own cluster: in any other, that
     * restore may have been a trial.
     *
     * @param own the cluster that asks, if any
     * @throws StorageException {@code CONFLICT} with the choices, if there are several
     */
    List<Root> ofOneVolume(Optional<ClusterId> own) {
        Collection<List<Root>> volumes = byIdentity(readable);
        List<Root> lasts = volumes.stream().map(List::getLast).toList();
        if (lasts.size() == 1) {
            return readable;
        }
        Root newest = lasts.getLast();
        Optional<DiskIdentity> disk = newest.disk();
        if (disk.isPresent()
                && lasts.stream().allMatch(root -> root.disk().equals(disk))
                && (clusters().size() == 1 || isOf(own, newest.backup().cluster()))) {
            return of(newest.identity());
        }
        throw new StorageException(
                ErrorCode.CONFLICT,
                "several volumes have had the name '%s': name one of their backups. The newest of each are %s"
                        .formatted(
                                volume,
                                lasts.reversed().stream()
                                        .map(root -> describe(root.backup(), own))
                                        .collect(Collectors.joining(", "))));
    }

    private static boolean isOf(Optional<ClusterId> own, String cluster) {
        return own.map(ClusterId::toString).equals(Optional.of(cluster));
    }

    private static String describe(Backup backup, Optional<ClusterId> own) {
        return "%s@%s (volume %s of %s)"
                .formatted(
                        backup.volume(),
                        backup.name(),
                        backup.volumeId(),
                        isOf(own, backup.cluster())
                                ? "this cluster"
                                : "cluster " + backup.cluster());
    }

    /**
     * Returns the backups of the given cluster. If no cluster is given, all backups must be from
     * one cluster.
     */
    List<Root> ofCluster(Optional<String> cluster) {
        Set<String> others = clusters();
        boolean found = cluster.map(others::remove).orElse(false);
        if (others.isEmpty() || (cluster.isEmpty() && others.size() == 1)) {
            return readable;
        }
        String ids = String.join(", ", others);
        if (!found) {
            throw new StorageException(
                    ErrorCode.WRONG_CLUSTER,
                    "the backups of '%s' in this store belong to %s (%s), so nothing was deleted: check --store, or choose a cluster with --cluster ID"
                            .formatted(
                                    volume,
                                    cluster.isPresent() ? "another cluster" : "several clusters",
                                    ids));
        }
        return readable.stream().filter(root -> !others.contains(root.backup().cluster())).toList();
    }

    Optional<Root> named(String name) {
        return readable.stream().filter(root -> root.name().equals(name)).findFirst();
    }

    /** Finds the backup with the name and the snapshot of one in another store. */
    Optional<Root> sameAs(Root other) {
        Backup wanted = other.backup();
        return named(other.name())
                .filter(root ->
                        root.identity().equals(other.identity())
                                && root.backup().snapshotId() == wanted.snapshotId()
                                && root.backup().atMillis() == wanted.atMillis()
                                && root.backup().size() == wanted.size()
                                && root.backup().mark().equals(wanted.mark()));
    }

    /** Adds a root that was written after the listing. */
    Roots with(Root root) {
        List<Root> all = new ArrayList<>(readable);
        all.removeIf(other -> other.name().equals(root.name()));
        all.add(root);
        return new Roots(volume, sorted(all), unreadable, listed, labelled);
    }

    /** Returns the backup with this name if its root cannot be read. */
    Optional<Backups.Unreadable> damaged(String name) {
        return unreadable.stream().filter(root -> root.name().equals(name)).findFirst();
    }

    boolean contains(String name) {
        return named(name).isPresent() || damaged(name).isPresent();
    }

    /** The clusters that the backups name. */
    Set<String> clusters() {
        return readable.stream()
                .map(root -> root.backup().cluster())
                .filter(id -> !id.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    long nextSequence() {
        return readable.stream().mapToLong(Root::sequence).max().orElse(0) + 1;
    }

    /** Whether a backup has been completed since this checkpoint's backup began. */
    boolean supersede(Root checkpoint) {
        return checkpoint.sequence() < nextSequence();
    }

    /**
     * Fails if a volume has no backups. Check this before taking the lock, which would create a
     * directory for a mistyped name.
     */
    static void requireAny(VolumeStore store) {
        if (names(store).isEmpty()) {
            throw noBackup(store.volume());
        }
    }

    static StorageException noBackup(String volume) {
        return new StorageException(
                ErrorCode.NOT_FOUND, "there is no backup of volume '" + volume + "' in this store");
    }
}
