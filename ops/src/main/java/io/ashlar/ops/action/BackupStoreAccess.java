package io.ashlar.ops.action;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.ops.backup.BackupKey;
import io.ashlar.ops.backup.Backups;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The location of a backup store, and the file with its key.
 *
 * @param location a directory, or an address such as {@code s3://BUCKET/PREFIX}
 */
public record BackupStoreAccess(String location, Optional<Path> key) {

    /** Opens the store, runs {@code work} and closes the store. */
    public <R> R use(Consumer<String> warnings, Function<Backups, R> work) {
        Optional<BackupKey> secret = key.map(BackupKey::read);
        try (Backups backups = Backups.open(location, secret)) {
            R result =
                    work.apply(key.map(backups::withKeyFile).orElse(backups).warningTo(warnings));
            secret.ifPresent(used -> used.warnings().forEach(warnings));
            return result;
        }
    }

    /** Returns the store that a restore reads. */
    public static BackupStoreAccess of(RewriteSource source) {
        if (source.store().isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "the location of the backup's store is not recorded: repeat the restore command");
        }
        return new BackupStoreAccess(
                source.store(),
                Optional.of(source.keyFile()).filter(file -> !file.isEmpty()).map(Path::of));
    }
}
