package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.model.VerificationRow.Damage;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.StoreLocation;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the backups in a store and repairs damaged ones. If the cluster is up and uses the
 * store, it records the results, so that its problems agree with them.
 */
public record BackupChecks(MetadataClient metadata, BackupStoreAccess store, Backups backups) {
    private static final Logger LOG = LoggerFactory.getLogger(BackupChecks.class);

    /**
     * Verifies one backup, all backups of a volume, or the whole store.
     *
     * @throws StorageException {@code NOT_FOUND} if no backup matches
     */
    public List<BackupCheckReport.Checked> verify(Optional<String> target) {
        Optional<SnapshotName> one = target.flatMap(SnapshotName::of);
        Optional<String> volume = one.map(SnapshotName::volume).or(() -> target);
        long startNanos = System.nanoTime();
        Backups.Listing listing = backups.listing(volume);
        List<BackupCheckReport.Checked> checked =
                verify(listing, name -> one.isEmpty() || one.get().snapshot().equals(name));
        record(volume, one.isEmpty(), checked, startNanos);
        if (checked.isEmpty()) {
            throw nothingToVerify(target);
        }
        return checked;
    }

    /** Returns the error for a target that selects no backup. */
    public static StorageException nothingToVerify(Optional<String> target) {
        String wanted =
                target.flatMap(SnapshotName::of)
                        .map(name -> " '" + name + "'")
                        .or(() -> target.map(volume -> " of volume '" + volume + "'"))
                        .orElse("");
        return new StorageException(
                ErrorCode.NOT_FOUND,
                "there is no backup" + wanted + " in this store, so nothing was verified");
    }

    private List<BackupCheckReport.Checked> verify(
            Backups.Listing listing, Predicate<String> wanted) {
        List<Backup> readable =
                listing.backups().stream().filter(backup -> wanted.test(backup.name())).toList();
        return Stream.concat(
                        backups.verify(readable).stream()
                                .map(c ->
                                        new BackupCheckReport.Checked(
                                                c.backup().volume(),
                                                c.backup().name(),
                                                c.damage())),
                        unreadable(listing).stream().filter(root -> wanted.test(root.name())))
                .toList();
    }

    public static List<BackupCheckReport.Checked> unreadable(Backups.Listing listing) {
        return listing.unreadable().stream()
                .map(root ->
                        new BackupCheckReport.Checked(
                                root.volume(), root.name(), List.of(root.reason())))
                .toList();
    }

    /**
     * Verifies a volume's backups. If any is damaged, it runs the repair and then verifies the
     * damaged backups again.
     */
    public BackupRepairReport repair(String volume, Supplier<Backup> repair) {
        Set<String> damaged = names(verify(Optional.of(volume)), false);
        if (damaged.isEmpty()) {
            return new BackupRepairReport(volume, Optional.empty(), List.of(), List.of());
        }
        String created = repair.get().name();
        List<BackupCheckReport.Checked> after =
                verify(
                        backups.listing(Optional.of(volume)),
                        name -> damaged.contains(name) || name.equals(created));
        record(Optional.of(volume), /* readAll= */ true, after, System.nanoTime());
        return new BackupRepairReport(
                volume,
                Optional.of(created),
                names(after, true).stream().filter(damaged::contains).toList(),
                after.stream().filter(backup -> !backup.damage().isEmpty()).toList());
    }

    /**
     * Updates the cluster's record of one volume, or of the whole store.
     *
     * @param readAll false if only one backup was read
     */
    private void record(
            Optional<String> volume,
            boolean readAll,
            List<BackupCheckReport.Checked> checked,
            long startNanos) {
        if (StoreReference.time(store.keySource()).isPresent()) {
            return; // earlier versions say nothing about the current ones
        }
        Map<String, Map<String, String>> causes = new TreeMap<>();
        checked.stream()
                .filter(backup -> !backup.damage().isEmpty())
                .forEach(backup ->
                        causes.computeIfAbsent(backup.volume(), _ -> new TreeMap<>())
                                .put(backup.name(), backup.damage().getFirst()));
        StoreVerifications rows = new StoreVerifications(metadata);
        try {
            String location = StoreLocation.of(store.location());
            VerificationRow before = rows.change(location, (row, _) -> row);
            before.damage().stream()
                    .map(Damage::volume)
                    .filter(name -> volume.stream().allMatch(name::equals))
                    .forEach(name -> causes.putIfAbsent(name, Map.of()));
            if (!readAll) {
                causes.keySet().removeIf(before::hasUnreadBackups);
            }
            if (volume.isEmpty()) {
                rows.change(location, (row, _) -> row.withMoreDamage(false));
            }
            causes.forEach((name, known) -> {
                Optional<Damage> found =
                        backups.scan(name)
                                .damage(store.recordedKeySource(), before.damageOf(name), known);
                rows.change(location, (row, _) -> row.withDamage(name, found));
            });
            if (volume.isEmpty() && !checked.isEmpty()) {
                long millis = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
                rows.change(location, (row, now) -> row.verifiedAsOf(now - millis));
            }
        } catch (StorageException e) {
            // A verification needs no cluster. A runner finds the damage markers in its next pass.
            LOG.debug("the result of the verification is not recorded: {}", e.getMessage());
        }
    }

    private static Set<String> names(List<BackupCheckReport.Checked> checked, boolean intact) {
        return checked.stream()
                .filter(backup -> backup.damage().isEmpty() == intact)
                .map(BackupCheckReport.Checked::name)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
