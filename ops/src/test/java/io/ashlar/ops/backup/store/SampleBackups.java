package io.ashlar.ops.backup.store;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.objects.Protection;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Fills a directory store without a cluster, for the tests of other packages. */
public final class SampleBackups {
    private SampleBackups() {}

    /** Returns the description of a backup of the volume {@code pvc-ID} that is in no store. */
    public static Backup describe(long volumeId, String name, long atMillis) {
        return describe("pvc-" + volumeId, volumeId, name, atMillis);
    }

    /** Returns the description of a backup that is in no store. */
    public static Backup describe(String volume, long volumeId, String name, long atMillis) {
        return describe("cluster", volume, volumeId, name, atMillis);
    }

    /** Returns the description of a backup that this cluster has made. */
    public static Backup describe(
            String cluster, String volume, long volumeId, String name, long atMillis) {
        return new Backup(
                1,
                cluster,
                volume,
                volumeId,
                name,
                1,
                atMillis,
                1 << 20,
                0,
                0,
                "",
                false,
                new Place("pack", 0, 1),
                "crash");
    }

    /** Opens a store, and makes backups of the volume "db" with these names. */
    public static Backups create(Path store, String... names) {
        return create(store, Optional.empty(), names);
    }

    /** Like {@link #create(Path, String...)}, in a store that may be encrypted. */
    public static Backups create(Path store, Optional<BackupKey> key, String... names) {
        return add(Backups.open(store.toString(), key), names);
    }

    /** Makes backups of the volume "db" in an open store. */
    public static Backups add(Backups backups, String... names) {
        ModelVolume volume = new ModelVolume();
        for (String name : names) {
            backups.create(volume.write(0, 0, 1).snapshot(Instant.now()), name, false, _ -> {});
        }
        return backups;
    }

    /** Opens an empty store that has this kind of protection. */
    public static Backups protectedBy(Protection protection) {
        ModelBackups model = new ModelBackups();
        return model.backups(
                new ForwardingStore(model.store) {
                    @Override
                    public Protection protection() {
                        return protection;
                    }
                });
    }

    /** Makes a backup of a volume of this cluster. */
    public static void addOf(Backups backups, ClusterId cluster, String volume, String name) {
        ModelVolume model = new ModelVolume(cluster, 1);
        model.name = volume;
        backups.create(model.write(0, 0, 1).snapshot(Instant.now()), name, true, _ -> {});
    }

    /** Stores a backup of the volume "db" with this id, and returns it. */
    public static Backup addOf(Backups backups, ClusterId cluster, long id) {
        return backups.create(
                new ModelVolume(cluster, id).write(0, 0, 1).snapshot(Instant.now()),
                "monday",
                true,
                _ -> {});
    }

    /** Stores one backup of the volume "db" for this cluster and owner. */
    public static void createOwned(Path store, ClusterId cluster, BackupOwner owner, String name) {
        ModelVolume.Snapshot snapshot =
                new ModelVolume(cluster, 1).write(0, 0, 1).snapshot(Instant.now());
        snapshot.owner = owner;
        try (Backups backups = Backups.open(store.toString(), Optional.empty())) {
            backups.create(snapshot, name, true, _ -> {});
        }
    }

    /** Stores one backup of a volume with these labels, and returns the volume's size. */
    public static long createLabelled(Path store, Map<String, String> labels) {
        ModelVolume.Snapshot snapshot = new ModelVolume().write(0, 0, 1).snapshot(Instant.now());
        snapshot.labels = labels;
        return Backups.open(store.toString(), Optional.empty())
                .create(snapshot, "monday", false, _ -> {})
                .size();
    }

    /** Returns the owner that a backup of this source records. */
    public static BackupOwner ownerOf(SnapshotSource source) {
        return source.details().owner();
    }
}
