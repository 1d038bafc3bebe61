package io.ashlar.metadata.model;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A row of the backups table: the last good backup of a volume, scheduled or manual.
 *
 * @param volume the key
 * @param snapshot the snapshot that was backed up; its id orders backups without a clock
 * @param atMillis the time of that snapshot, in ms since 1970
 * @param store the location of the backup store
 * @param name the backup's name in that store
 * @param otherStores the last good backups in other stores, the newest first. A backup that the
 *     cluster does not know in this way was made before it was rolled back
 */
public record BackupRow(
        VolumeId volume,
        SnapshotId snapshot,
        long atMillis,
        String store,
        String name,
        List<InStore> otherStores) {

    /** The snapshot of the last good backup in one store. */
    public record InStore(SnapshotId snapshot, long atMillis, String store) {}

    private static final int MAX_OTHER_STORES = 15;
    private static final Duration RECENT = Duration.ofDays(7);

    /** Copies the list. */
    public BackupRow {
        otherStores = List.copyOf(otherStores);
    }

    /** Returns the last good backup in each store, the newest first. */
    public List<InStore> inEachStore() {
        return Stream.concat(
                        Stream.of(new InStore(snapshot, atMillis, store)), otherStores.stream())
                .toList();
    }

    /** Merges this backup with the recorded row, keeping the latest snapshot in each store. */
    public BackupRow after(Optional<BackupRow> recorded) {
        BackupRow newest =
                recorded.filter(row -> row.snapshot.compareTo(snapshot) > 0).orElse(this);
        Set<String> stores = new HashSet<>(Set.of(newest.store));
        List<InStore> others =
                Stream.concat(Stream.of(this), recorded.stream())
                        .flatMap(row -> row.inEachStore().stream())
                        .sorted(Comparator.comparing(InStore::snapshot).reversed())
                        .filter(row -> stores.add(row.store))
                        .limit(MAX_OTHER_STORES)
                        .toList();
        return new BackupRow(
                volume, newest.snapshot, newest.atMillis, newest.store, newest.name, others);
    }

    /** Whether the last good backup in a store is of this snapshot. */
    public boolean isOf(String location, SnapshotId id) {
        return inEachStore().stream()
                .anyMatch(one -> one.store.equals(location) && one.snapshot.equals(id));
    }

    /**
     * Returns what is left without one store. The names of other stores' backups are not recorded.
     */
    public Optional<BackupRow> without(String location) {
        List<InStore> left =
                inEachStore().stream().filter(one -> !one.store.equals(location)).toList();
        return left.stream()
                .findFirst()
                .map(first ->
                        new BackupRow(
                                volume,
                                first.snapshot,
                                first.atMillis,
                                first.store,
                                first.store.equals(store) ? name : "",
                                left.subList(1, left.size())));
    }

    /** Whether it is at most a week old, or two periods of one of the volume's schedules. */
    public boolean isRecent(long nowMillis, Supplier<List<JobRow>> schedules) {
        long age = nowMillis - atMillis;
        return age <= RECENT.toMillis()
                || schedules.get().stream().anyMatch(job -> age <= 2 * job.recurrence().millis());
    }

    /** Whether a volume should have backups, unless it is a replica. */
    public static boolean isNeededBy(VolumeRow volume) {
        return volume.live()
                && !"none".equals(volume.labels().get("backup"))
                && !DrillVolume.isName(volume.name())
                && !volume.labels().containsKey(SystemLabel.REPLICATION_TEST.key());
    }
}
