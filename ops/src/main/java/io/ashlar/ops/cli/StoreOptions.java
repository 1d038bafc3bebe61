package io.ashlar.ops.cli;

import io.ashlar.ops.action.BackupStoreAccess;
import io.ashlar.ops.backup.Backups;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The options that name a backup store and its key. */
final class StoreOptions {
    @Option(
            names = "--store",
            required = true,
            paramLabel = "STORE",
            description = "A directory, or s3://BUCKET/PREFIX.")
    private String location = "";

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description =
                    "The file with the key that encrypts the backups: one line from 'openssl rand -base64 32'.")
    private Optional<Path> key = Optional.empty();

    String location() {
        return location;
    }

    Optional<Path> key() {
        return key;
    }

    BackupStoreAccess access() {
        return new BackupStoreAccess(location, key);
    }

    /** Opens the store, runs {@code work} and closes the store. */
    <R> R use(Consumer<String> warnings, Function<Backups, R> work) {
        return access().use(warnings, work);
    }
}
