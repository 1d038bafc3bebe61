package io.ashlar.ops.backup.store;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What one pruning knows about damage in a volume's backups. Used by one thread. */
final class BackupHealth {
    private record Replacement(Backup kept, Backup expired) {}

    private final VolumeStore store;
    private final Map<Backup, Boolean> intact = new HashMap<>();
    private final Set<Replacement> verified = new HashSet<>();
    private StoredPacks packs;

    BackupHealth(VolumeStore store) {
        this.store = store;
        this.packs = StoredPacks.list(store);
    }

    /** Whether nothing that a backup needs is missing or known to be damaged. It reads no data. */
    boolean isIntact(Backup backup) {
        return intact.computeIfAbsent(backup, packs::isIntact);
    }

    /**
     * Whether a kept backup can be restored if an expired one can. This reads the data that the
     * kept backup does not share with the expired one. If that is damaged, the kept backup is no
     * longer intact, and neither are others with the same packs.
     */
    boolean canReplace(Backup kept, Backup expired) {
        if (!verified.add(new Replacement(kept, expired))) {
            return true; // otherwise it would no longer be intact, and not be asked about
        }
        List<String> damage = new Verification(store).runExceptShared(kept, expired);
        if (damage.isEmpty()) {
            return true;
        }
        store.warn(
                "backup '%s@%s' is damaged (%s), so earlier backups are kept in its place: run 'ashlar backup repair %s'"
                        .formatted(kept.volume(), kept.name(), damage.getFirst(), kept.volume()));
        packs = StoredPacks.list(store);
        intact.values().removeIf(Boolean::booleanValue);
        intact.put(kept, false);
        return false;
    }
}
