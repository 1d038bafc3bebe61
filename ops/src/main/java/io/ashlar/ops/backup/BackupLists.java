package io.ashlar.ops.backup;

import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.Hold;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Describes the backups and holds in a store. */
public final class BackupLists {
    private BackupLists() {}

    /** Lists the backups of one volume, or of all whose names are {@code visible}. */
    public static BackupListReport read(
            Backups backups,
            Optional<String> volume,
            Predicate<String> visible,
            Consumer<String> warnings) {
        Backups.Listing all = backups.listing(volume);
        Backups.Listing listing =
                new Backups.Listing(
                        all.backups().stream()
                                .filter(backup -> visible.test(backup.volume()))
                                .toList(),
                        all.unreadable().stream()
                                .filter(root -> visible.test(root.volume()))
                                .toList());
        listing.unreadable().forEach(root -> warnings.accept(root.description()));
        if (volume.isPresent() && listing.backups().isEmpty() && listing.unreadable().isEmpty()) {
            warnings.accept("there is no backup of volume '" + volume.get() + "' in this store");
        }
        return new BackupListReport(
                new BackupsReport(
                        listing.backups().stream().map(BackupLists::row).toList(),
                        BackupChecks.unreadable(listing)),
                rows(
                        backups.holds(volume).stream()
                                .filter(hold -> visible.test(hold.volume()))
                                .toList()));
    }

    public static List<BackupHoldReport> rows(List<Hold> holds) {
        return holds.stream()
                .map(hold ->
                        new BackupHoldReport(
                                hold.id().toString(),
                                hold.volume(),
                                hold.backup(),
                                hold.owner(),
                                hold.since().truncatedTo(ChronoUnit.SECONDS).toString(),
                                hold.active()))
                .toList();
    }

    public static BackupsReport.Backup row(Backup b) {
        return new BackupsReport.Backup(
                b.volume(),
                b.name(),
                Instant.ofEpochMilli(b.atMillis()).toString(),
                b.size(),
                b.data(),
                b.sent(),
                b.cluster(),
                b.volumeId(),
                b.consistency());
    }
}
