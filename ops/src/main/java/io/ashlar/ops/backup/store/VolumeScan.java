package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.common.objects.StoreRefusal;
import io.ashlar.metadata.model.VerificationRow.Damage;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Verifies the backups of one volume in steps that can be resumed. {@link #read} finds and marks
 * the unreadable packs. {@link #damage} then finds the backups that need something unreadable in
 * them, which is cheap enough to repeat after each change of the backups. Used by one thread.
 */
public final class VolumeScan {
    private final VolumeStore store;
    private final Verification verification;

    VolumeScan(VolumeStore store) {
        this.store = store;
        this.verification = new Verification(store);
    }

    /**
     * Whether this key and this release can read the backups.
     *
     * @throws StorageException {@code CORRUPT} if too much is damaged to tell
     */
    public boolean isReadable() {
        try {
            if (!StoreLabel.read(store).equals(Optional.of(StoreLabel.expected(store)))) {
                Roots _ = Roots.read(store);
            }
            return true;
        } catch (StorageException e) {
            if (e.code() == ErrorCode.INVALID || e.code() == ErrorCode.WRONG_VERSION) {
                return false;
            }
            throw e;
        }
    }

    /** Whether a failure means that no backup of the volume can be opened with this key. */
    public static boolean hidesAllBackups(StorageException e) {
        return Set.of(ErrorCode.CORRUPT, ErrorCode.INVALID, ErrorCode.WRONG_VERSION)
                .contains(e.code());
    }

    /**
     * Whether a failure is a refusal or an error of the file system, which may concern only one
     * volume, and which a repetition will not end.
     */
    public static boolean isInaccessible(StorageException e) {
        return e.code() == ErrorCode.IO
                || e.getCause() instanceof FileSystemException
                || StoreRefusal.caused(e);
    }

    /** The size of all packs. It needs no key. */
    public long packBytes() {
        return store.objects().list(store.packs()).stream()
                .mapToLong(ObjectStore.Entry::bytes)
                .sum();
    }

    /** Returns a hash that changes when a backup is made, repaired or deleted. It needs no key. */
    public long listing() {
        return store.objects().list(store.roots()).stream()
                .sorted(Comparator.comparing(ObjectStore.Entry::name))
                .mapToLong(root -> (root.name() + "/" + root.modified()).hashCode() + root.bytes())
                .reduce(0, (hash, next) -> 1_000_003 * hash + next);
    }

    /**
     * Reads all backups from a 128 MiB part of the volume on, and marks the unreadable packs in the
     * store. It leaves the packs that are already suspect to {@link #damage}.
     *
     * @param enough is asked after each part whether to stop
     * @return the part at which to continue, if it has stopped
     */
    public OptionalInt read(int firstPart, BooleanSupplier enough) {
        List<Backup> backups = backups(Roots.read(store));
        OptionalInt next =
                verification.runFrom(backups, firstPart, unusable(StoredPacks.list(store)), enough);
        StoredPacks.markUnreadable(store);
        return next;
    }

    /** Whether {@link #read} has failed on a pack, which a pruning may also have deleted. */
    public boolean hasSuspects() {
        return !verification.damagedPacks().isEmpty();
    }

    /**
     * Finds the backups whose roots, maps or suspect packs cannot be read.
     *
     * @param earlier the last result, whose packs are still suspect
     * @param known the causes of damage that the caller has just found, by the backup's name
     */
    public Optional<Damage> damage(
            String keySource, Optional<Damage> earlier, Map<String, String> known) {
        long listing = listing(); // first, so that a concurrent change causes another check
        Map<String, String> causes = new LinkedHashMap<>();
        try {
            findDamage(earlier.map(Damage::packs).orElse(List.of()), causes);
        } catch (StorageException e) {
            if (!hidesAllBackups(e)) {
                throw e;
            }
            Roots.names(store).forEach(name -> causes.put(name, String.valueOf(e.getMessage())));
        }
        known.forEach(causes::putIfAbsent);
        return causes.values().stream()
                .findFirst()
                .map(cause ->
                        new Damage(
                                store.volume(),
                                keySource,
                                causes.size(),
                                List.copyOf(causes.keySet()),
                                cause,
                                List.copyOf(verification.damagedPacks()),
                                listing));
    }

    private void findDamage(List<String> earlierPacks, Map<String, String> causes) {
        Roots roots = Roots.read(store);
        StoredPacks packs = StoredPacks.list(store);
        Predicate<String> suspect =
                unusable(packs)
                        .or(earlierPacks::contains)
                        .or(verification.damagedPacks()::contains);
        for (Backups.Checked checked :
                new BackupReader(store)
                        .verify(backups(roots), backups -> readSuspects(backups, packs, suspect))) {
            if (!checked.damage().isEmpty()) {
                causes.put(checked.backup().name(), checked.damage().getFirst());
            }
        }
        roots.unreadable().forEach(root -> causes.put(root.name(), root.reason()));
    }

    /** The caller reports archived backups from the listing, so none of their data is read. */
    private List<Backups.Checked> readSuspects(
            List<Backup> backups, StoredPacks packs, Predicate<String> suspect) {
        List<Backups.Checked> checked = new ArrayList<>();
        List<Backup> others = new ArrayList<>();
        for (Backup backup : backups) {
            if (packs.describeArchived(backup).isPresent()) {
                checked.add(new Backups.Checked(backup, List.of()));
            } else {
                others.add(backup);
            }
        }
        checked.addAll(verification.runOn(others, suspect));
        return checked;
    }

    private static List<Backup> backups(Roots roots) {
        return roots.readable().stream().map(Root::backup).toList();
    }

    /** Selects the packs that are missing, archived or marked as damaged. */
    private static Predicate<String> unusable(StoredPacks packs) {
        return pack -> !packs.isUsable(new Place(pack, 0, 0));
    }
}
