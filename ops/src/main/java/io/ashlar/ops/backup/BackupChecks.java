package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.Backups;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Verifies the backups in a store and repairs damaged ones. */
public record BackupChecks(Backups backups) {

    /**
     * Verifies one backup, all backups of a volume, or the whole store.
     *
     * @throws StorageException {@code NOT_FOUND} if no backup matches
     */
    public List<BackupCheckReport.Checked> verify(Optional<String> target) {
        Optional<SnapshotName> one = target.flatMap(SnapshotName::of);
        Backups.Listing listing = backups.listing(one.map(SnapshotName::volume).or(() -> target));
        List<BackupCheckReport.Checked> checked =
                verify(listing, name -> one.isEmpty() || one.get().snapshot().equals(name));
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
        return new BackupRepairReport(
                volume,
                Optional.of(created),
                names(after, true).stream().filter(damaged::contains).toList(),
                after.stream().filter(backup -> !backup.damage().isEmpty()).toList());
    }

    private static Set<String> names(List<BackupCheckReport.Checked> checked, boolean intact) {
        return checked.stream()
                .filter(backup -> backup.damage().isEmpty() == intact)
                .map(BackupCheckReport.Checked::name)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
