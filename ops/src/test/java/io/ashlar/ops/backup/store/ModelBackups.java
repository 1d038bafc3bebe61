package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.backup.BackupRestore;
import io.ashlar.ops.backup.RestoreOptions;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Progress;
import io.ashlar.ops.volume.OverwritePolicy;
import io.ashlar.ops.volume.RewriteRequest;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** A store in memory, and the snapshots that its backups must restore to. */
final class ModelBackups {
    /** Every chunk fills a pack, so even a small backup has checkpoints. */
    static final int PACK_BYTES = 4096;

    static final LockOwner ANONYMOUS = new LockOwner(LockOwner.NONE, 0, 0, LockOwner.NONE, 0);

    final MemoryStore store;
    final ModelVolume volume;
    final List<String> warnings = new CopyOnWriteArrayList<>();

    /** The source of every backup that was begun, by the backup's name. */
    private final Map<String, ModelVolume.Snapshot> sources;

    private final Optional<BackupKey> key;

    ModelBackups() {
        this(Optional.empty());
    }

    ModelBackups(Optional<BackupKey> key) {
        this(new MemoryStore(), new ModelVolume(), key, new ConcurrentHashMap<>());
    }

    private ModelBackups(
            MemoryStore store,
            ModelVolume volume,
            Optional<BackupKey> key,
            Map<String, ModelVolume.Snapshot> sources) {
        this.sources = sources;
        this.store = store;
        this.volume = volume;
        this.key = key;
    }

    /** Returns an empty store for copies of this one's backups. It knows their content. */
    ModelBackups target(Optional<BackupKey> other) {
        return new ModelBackups(new MemoryStore(), volume, other, sources);
    }

    ModelBackups copy() {
        return new ModelBackups(store.copy(), volume.copy(), key, new ConcurrentHashMap<>(sources));
    }

    Backups backups() {
        return backups(store);
    }

    /** Through a view of the store, with requests in a fixed order. */
    Backups backups(ObjectStore view) {
        return backups(
                view,
                new Environment(
                        PACK_BYTES,
                        InlineExecutor::new,
                        store,
                        ANONYMOUS,
                        warnings::add,
                        "",
                        Optional.empty()));
    }

    Backups backups(ObjectStore view, Environment environment) {
        return new Backups(view, key, new PlainCompression(), environment);
    }

    /** Takes a snapshot for the backup with this name. */
    ModelVolume.Snapshot snapshot(String name) {
        return snapshot(name, volume, store.instant());
    }

    ModelVolume.Snapshot snapshot(String name, ModelVolume of, Instant time) {
        ModelVolume.Snapshot snapshot = of.snapshot(time);
        sources.put(name, snapshot);
        return snapshot;
    }

    Backup create(String name) {
        return create(backups(), name);
    }

    Backup create(Backups backups, String name) {
        return backups.create(snapshot(name), name, false, _ -> {});
    }

    /** Keeps the newest {@code keep} backups of each volume that has had this name. */
    static Backups.Pruned prune(Backups backups, String volume, int keep) {
        return backups.prune(
                volume, BackupTask.Keep.newest(keep), Optional.empty(), false, () -> {});
    }

    /** The readable backups, the oldest first. */
    List<Backup> list() {
        return backups().list(Optional.of(ModelVolume.NAME));
    }

    List<String> names() {
        return list().stream().map(Backup::name).toList();
    }

    Backup find(String name) {
        return backups().find(ModelVolume.NAME, Optional.of(name));
    }

    /** False if the restore fails. A restore that succeeds with wrong bytes fails the test. */
    boolean restores(Backup backup) {
        ModelVolume.Restored restored = new ModelVolume.Restored();
        try {
            backups(readOnly()).restoreTo(backup, restored, false, _ -> {});
        } catch (StorageException e) {
            return false;
        }
        assertEquals(content(backup.name()), restored.content(), "the content of " + backup.name());
        return true;
    }

    /** Restores a backup with overwriting allowed. The test fails if it gets as far as the copy. */
    void beginRestore(
            ClusterAccess cluster, String name, String volume, Optional<Integer> blockSize) {
        RestoreOptions options =
                new RestoreOptions(
                        RestoreOptions.Caller.OPERATOR,
                        VolumeSettings.of(new VolumePolicy(1, 1)),
                        Optional.empty(),
                        blockSize,
                        Map.of());
        BackupRestore restore = restore(cluster, name, () -> fail("nothing is copied"));
        Optional<OverwritePolicy> unguarded = Optional.of(new OverwritePolicy(true, false));
        restore.toVolume(volume, RewriteRequest.once(), unguarded, options);
    }

    BackupRestore restore(ClusterAccess cluster, String name, Supplier<Progress> progress) {
        BackupStoreAccess access = new BackupStoreAccess("/store", Optional.empty());
        return new BackupRestore(
                cluster, access, backups(), find(name), false, progress, _ -> {}, _ -> {});
    }

    Map<Long, ByteBuffer> content(String name) {
        return Objects.requireNonNull(sources.get(name)).content();
    }

    long snapshotId(String name) {
        return Objects.requireNonNull(sources.get(name)).snapshot().id().value();
    }

    void assertRestores(String... names) {
        for (String name : names) {
            assertTrue(restores(find(name)), name + " cannot be restored");
        }
    }

    /** The names of the backups in which a verification finds damage. */
    List<String> verify() {
        return backups().verify(list()).stream()
                .filter(checked -> !checked.damage().isEmpty())
                .map(checked -> checked.backup().name())
                .toList();
    }

    /** The pack with the data of a backup's block. */
    String packOf(String name, int part, int block) {
        return leafOf(name, part).pieces().entrySet().stream()
                .filter(piece -> piece.getKey() <= block)
                .reduce((_, last) -> last)
                .orElseThrow()
                .getValue()
                .chunk()
                .pack();
    }

    private Leaf leafOf(String name, int part) {
        return volumeStore().leaf(leafPlace(name, part));
    }

    Place leafPlace(String name, int part) {
        return Objects.requireNonNull(volumeStore().map(find(name)).parts().get(part)).place();
    }

    VolumeStore volumeStore() {
        return new VolumeStore(
                store,
                ModelVolume.NAME,
                key,
                new PlainCompression(),
                new Environment(
                        PACK_BYTES,
                        InlineExecutor::new,
                        store,
                        ANONYMOUS,
                        warnings::add,
                        "",
                        Optional.empty()));
    }

    ObjectStore readOnly() {
        return new ForwardingStore(store) {
            @Override
            public void write(String name, byte[] bytes) {
                throw new StorageException(ErrorCode.UNAVAILABLE, "the store is read-only");
            }

            @Override
            public void delete(String name) {
                throw new StorageException(ErrorCode.UNAVAILABLE, "the store is read-only");
            }
        };
    }
}
