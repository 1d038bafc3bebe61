package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.StoreRefusal;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.ops.cluster.ClusterAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A backup store as schedules and restores record it. Every process opens its stores here. Secrets
 * are read at each opening, so that changing them needs no restart.
 *
 * @param location a directory, or an address such as {@code s3://BUCKET/PREFIX}
 * @param keySource the path of a key file, a {@link StoreReference}, or empty
 */
public record BackupStoreAccess(String location, String keySource) {

    /** Describes a store that is not registered. */
    public BackupStoreAccess(String location, Optional<Path> key) {
        this(
                location,
                key.map(Path::toString)
                        .map(path -> StoreReference.isReference(path) ? "./" + path : path)
                        .orElse(""));
    }

    public static BackupStoreAccess of(StoreRow row) {
        return new BackupStoreAccess(row.location(), StoreReference.toStore(row.name()));
    }

    public static BackupStoreAccess of(BackupTask task) {
        return new BackupStoreAccess(task.store(), task.keyFile());
    }

    /** Returns the store that a restore reads. */
    public static BackupStoreAccess of(RewriteSource source) {
        if (source.store().isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "the location of the backup's store is not recorded: repeat the restore command");
        }
        return new BackupStoreAccess(source.store(), source.keyFile());
    }

    /** Returns the store of a recovery kit. */
    public static BackupStoreAccess ofKit(Path kit) {
        if (Files.exists(kit) && !Files.isRegularFile(kit)) { // it is read again at each opening
            throw new StorageException(ErrorCode.INVALID, kit + " is not a regular file");
        }
        return new BackupStoreAccess(
                RecoveryKit.read(kit).location(),
                StoreReference.toKit(StoreLocation.absolute(kit)));
    }

    /** Returns a read-only view of this store as it was at a time. Its bucket must be versioned. */
    public BackupStoreAccess asOf(Instant time) {
        return new BackupStoreAccess(
                location, StoreReference.asOf(time.toString(), recordedKeySource()));
    }

    private Optional<Path> keyFile() {
        return Optional.of(StoreReference.withoutTime(keySource))
                .filter(text -> !text.isEmpty() && !StoreReference.isReference(text))
                .map(Path::of);
    }

    /** Returns the key's source in a form that does not depend on the working directory. */
    public String recordedKeySource() {
        return keyFile()
                .filter(_ -> StoreReference.time(keySource).isEmpty())
                .map(StoreLocation::absolute)
                .orElse(keySource);
    }

    /** Returns the task of a schedule for this store. */
    public BackupTask task(BackupTask.Keep keep) {
        return new BackupTask(
                StoreLocation.of(location), StoreReference.withoutTime(recordedKeySource()), keep);
    }

    /** Opens the store, runs {@code work} and closes the store. */
    public <R> R use(ClusterAccess cluster, Consumer<String> warnings, Function<Backups, R> work) {
        Optional<BackupKey> key = keyFile().map(BackupKey::read);
        try (Backups backups = open(cluster, key, /* uncached= */ false)) {
            R result = work.apply(backups.warningTo(warnings));
            key.ifPresent(used -> used.warnings().forEach(warnings));
            return result;
        }
    }

    /**
     * Opens the store. Only a registered one needs the cluster.
     *
     * @param uncached whether no read may be answered from this machine's page cache
     */
    public Backups open(ClusterAccess cluster, boolean uncached) {
        return open(cluster, keyFile().map(BackupKey::read), uncached);
    }

    private Backups open(ClusterAccess cluster, Optional<BackupKey> key, boolean uncached) {
        return StoreReference.name(keySource)
                .map(name -> new NamedStores(cluster).definition(name))
                .or(() -> StoreReference.kit(keySource).map(kit -> RecoveryKit.read(Path.of(kit))))
                .map(store -> openWithAnyCredentials(store, uncached))
                .orElseGet(() -> prepare(Backups.open(location, key, Optional.empty(), uncached)))
                .recordingIn(new StoreAudit(cluster, this));
    }

    /**
     * After an attack, the recorded credentials are revoked, or may not read earlier versions. A
     * view then uses those of this process.
     */
    private Backups openWithAnyCredentials(StoreDefinition store, boolean uncached) {
        try {
            return prepare(open(store, uncached));
        } catch (StorageException refusal) {
            if (StoreReference.time(keySource).isEmpty()
                    || store.bucket().accessKey().isEmpty()
                    || !StoreRefusal.caused(refusal)) {
                throw refusal;
            }
            try {
                return prepare(open(store.with(store.bucket().withoutCredentials()), uncached));
            } catch (StorageException e) {
                throw new StorageException(
                        e.code(),
                        "%s. --as-of then tried the credentials in the environment: %s"
                                .formatted(refusal.getMessage(), e.getMessage()),
                        e);
            }
        }
    }

    /** Applies the time, if there is one, and checks the marker of a registered store. */
    private Backups prepare(Backups opened) {
        Optional<String> name = StoreReference.name(keySource);
        Optional<Instant> time = StoreReference.time(keySource).map(Instant::parse);
        Backups current = opened.withOptions(StoreReference.options(location, keySource));
        try {
            Backups backups = time.map(current::asOf).orElse(current);
            if (name.isPresent() || time.isPresent()) {
                boolean marked = backups.marker().exists(); // also tests a view's permissions
                if (!marked && name.isPresent()) {
                    throw NamedStores.unmarked(name.get(), location);
                }
            }
            return backups;
        } catch (RuntimeException e) {
            current.close();
            throw e;
        }
    }

    private Backups open(StoreDefinition store, boolean uncached) {
        if (!store.location().equals(location)) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "store '%s' is no longer at %s".formatted(store.name(), location));
        }
        return Backups.open(store, uncached);
    }
}
