package io.ashlar.ops.backup.store;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A listing of one volume's packs (data objects) in a backup store. It has their sizes, and records
 * which of them are archived or known to be damaged.
 */
final class StoredPacks {
    /**
     * Matches the name of a pack. Objects with other names in the pack directory were not written
     * by Ashlar, and are never deleted.
     */
    private static final Pattern PACK = Pattern.compile("[0-9a-f]+-[0-9a-f]{8}-(data|maps)-\\d+");

    private final VolumeStore store;
    private final Map<String, Long> sizes = new HashMap<>();
    private final Set<String> marked = new HashSet<>();
    private final Set<String> archived = new HashSet<>();
    private final Set<String> unreadable;

    private StoredPacks(VolumeStore store) {
        this.store = store;
        this.unreadable = store.unreadablePacks();
    }

    static StoredPacks list(VolumeStore store) {
        StoredPacks packs = new StoredPacks(store);
        for (ObjectStore.Entry entry : store.objects().list(store.packs())) {
            String file = entry.name().substring(store.packs().length());
            if (PACK.matcher(file).matches() || DirectoryStore.isTemporary(file)) {
                packs.sizes.put(entry.name(), entry.bytes());
                if (entry.archived()) {
                    packs.archived.add(entry.name());
                }
            }
        }
        for (ObjectStore.Entry entry : store.objects().list(store.damageMarkers())) {
            String file = entry.name().substring(store.damageMarkers().length());
            if (PACK.matcher(file).matches()) {
                packs.marked.add(store.packs() + file);
            }
        }
        return packs;
    }

    /**
     * Writes a damage marker for each pack that this command could not read, so that later backups
     * do not use those packs. It needs no lock. If the store refuses the write, it only warns,
     * because restoring from a read-only store must work. An archived pack gets no marker, so that
     * it is usable again when it has left the archive.
     */
    static void markUnreadable(VolumeStore store) {
        if (store.unreadablePacks().isEmpty()) {
            return;
        }
        store.suggestRewind();
        try {
            StoredPacks packs = list(store);
            for (String pack : packs.unreadable) {
                if (packs.sizes.containsKey(pack)
                        && !packs.marked.contains(pack)
                        && !packs.archived.contains(pack)) {
                    store.objects().write(packs.marker(pack), new byte[0]);
                }
            }
        } catch (StorageException e) {
            store.warn(
                    "cannot record the damage in the store (%s): make the next backup of '%s' with --full"
                            .formatted(e.getMessage(), store.volume()));
        }
    }

    private String marker(String pack) {
        return store.damageMarkers() + pack.substring(store.packs().length());
    }

    /** The names of the damage markers of all packs that are no longer needed. */
    List<String> markersExcept(Predicate<String> needed) {
        return marked.stream().filter(needed.negate()).map(this::marker).toList();
    }

    /** The size of each pack, by object name. */
    Map<String, Long> sizes() {
        return sizes;
    }

    /** The packs of a backup that are missing, too short, archived or known to be damaged. */
    Set<String> unusable(Place mapPlace, BackupMap map) {
        Set<String> unusable = new TreeSet<>();
        for (String pack : map.packs()) {
            if (!isUsable(pack, map.minLength(pack))) {
                unusable.add(pack);
            }
        }
        if (!isUsable(mapPlace)) {
            unusable.add(mapPlace.pack());
        }
        return unusable;
    }

    /**
     * Describes the archived packs that a backup needs, if there are any. Reading does not always
     * show them, because a copy that was restored from the archive can be read for some days.
     */
    Optional<String> describeArchived(Backup backup) {
        if (archived.isEmpty()) {
            return Optional.empty();
        }
        TreeSet<String> needed = new TreeSet<>(Set.of(backup.map().pack()));
        store.mapIfReadable(backup).ifPresent(map -> needed.addAll(map.packs()));
        needed.retainAll(archived);
        return needed.stream()
                .findFirst()
                .map(first ->
                        "%s of its packs are archived, such as %s: remove the bucket's lifecycle rule, and move them to a storage class with immediate access"
                                .formatted(needed.size(), first));
    }

    boolean isUsable(Place place) {
        return isUsable(place.pack(), (long) place.offset() + place.length());
    }

    private boolean isUsable(String pack, long minLength) {
        return sizes.getOrDefault(pack, -1L) >= Math.max(minLength, PackForm.HEADER_BYTES)
                && !marked.contains(pack)
                && !archived.contains(pack)
                && !unreadable.contains(pack);
    }

    /** Whether nothing that a backup needs is missing or known to be damaged. */
    boolean isIntact(Backup backup) {
        return store.mapIfReadable(backup)
                .filter(map -> unusable(backup.map(), map).isEmpty())
                .isPresent();
    }
}
