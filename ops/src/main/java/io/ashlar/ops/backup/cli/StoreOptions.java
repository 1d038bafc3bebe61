package io.ashlar.ops.backup.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.backup.store.RecoveryKit;
import io.ashlar.ops.cli.session.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that name a backup store. */
final class StoreOptions {
    @Option(
            names = "--store",
            paramLabel = "STORE",
            description =
                    "The name of a store, a directory, or s3://BUCKET/PREFIX (default: the only registered store).")
    private Optional<String> store = Optional.empty();

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description =
                    "The key of a store that is not registered: one line from 'openssl rand -base64 32'.")
    private Optional<Path> key = Optional.empty();

    @Option(
            names = "--kit",
            paramLabel = "FILE",
            description = "Instead of --store: uses the store of this recovery kit.")
    private Optional<Path> kit = Optional.empty();

    @Option(
            names = "--as-of",
            paramLabel = "TIME",
            description =
                    "Reads a versioned bucket as it was at a time, such as 2027-01-31T18:00:00Z.")
    private Optional<Instant> asOf = Optional.empty();

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    private @Nullable BackupStoreAccess resolved;

    /** Returns the options for an argument that is a name, a location, or the path of a kit. */
    static StoreOptions of(String word, Optional<Path> key, CommandSpec command) {
        StoreOptions options = new StoreOptions();
        if (!word.contains("://") && Files.isRegularFile(Path.of(word))) {
            options.kit = Optional.of(Path.of(word));
        } else {
            options.store = Optional.of(word);
        }
        options.key = key;
        options.command = command;
        return options;
    }

    /** Returns the store. The cluster is asked at most once. */
    BackupStoreAccess access(Session session) {
        if (resolved == null) {
            if (asOf.filter(time -> time.isAfter(Instant.now()) || time.isBefore(Instant.EPOCH))
                    .isPresent()) {
                throw usage("--as-of needs a time in the past, and after 1970");
            }
            BackupStoreAccess current = resolve(session);
            resolved = asOf.map(current::asOf).orElse(current);
        }
        return resolved;
    }

    /** Returns the time of {@code --as-of}, for a command that needs one. */
    Instant requiredTime() {
        return asOf.orElseThrow(() -> usage("Missing required option: '--as-of=TIME'"));
    }

    /** Returns the task of a schedule for the store. */
    BackupTask task(Session session, BackupTask.Keep keep) {
        if (asOf.isPresent()) {
            throw new StorageException(
                    ErrorCode.INVALID, "a schedule cannot use --as-of, which only reads a store");
        }
        if (kit.isPresent()) {
            return forRunners(session)
                    .map(registered -> registered.task(keep))
                    .orElseThrow(() ->
                            new StorageException(
                                    ErrorCode.NOT_FOUND,
                                    "the runners do not know this kit's store: run 'ashlar store add --kit FILE'"));
        }
        if (session.api().isPresent()) {
            String name = name(session);
            return new BackupTask(name, StoreReference.toStore(name), keep);
        }
        return access(session).task(keep);
    }

    /**
     * Returns the store as a schedule names it; empty for a kit whose store is not registered, and
     * for a view of an earlier time, which is read-only.
     */
    Optional<BackupStoreAccess> forRunners(Session session) {
        BackupStoreAccess access = access(session);
        if (asOf.isPresent()) {
            return Optional.empty();
        }
        if (kit.isEmpty()) {
            return Optional.of(access);
        }
        String keyId = RecoveryKit.read(kit.get()).keyId();
        return new NamedStores(session)
                .list().stream()
                        .filter(row ->
                                row.location().equals(access.location())
                                        && row.keyId().equals(keyId))
                        .findFirst()
                        .map(BackupStoreAccess::of);
    }

    /** Returns the name under which the API offers the store. */
    String name(Session session) {
        return store.orElseGet(() -> only(new NamedStores(session).list()).name());
    }

    private BackupStoreAccess resolve(Session session) {
        if (kit.isPresent()) {
            if (store.isPresent() || key.isPresent()) {
                throw usage("--kit cannot be combined with --store or --key");
            }
            return BackupStoreAccess.ofKit(kit.get());
        }
        List<StoreRow> stores = key.isEmpty() || needsCluster() ? registered(session) : List.of();
        if (key.isPresent()) {
            return store.filter(word -> stores.stream().noneMatch(row -> row.name().equals(word)))
                    .map(location -> new BackupStoreAccess(location, key))
                    .orElseThrow(() ->
                            usage(
                                    "--key needs --store with a location; a registered store has its own key"));
        }
        if (store.isPresent()) {
            return NamedStores.resolve(stores, store.get());
        }
        return BackupStoreAccess.of(only(stores));
    }

    private StoreRow only(List<StoreRow> stores) {
        if (stores.size() != 1) {
            throw usage(
                    "Missing required option: '--store=STORE'. "
                            + (stores.isEmpty()
                                    ? "To omit it, register a store with 'ashlar store add'"
                                    : "The stores are "
                                            + String.join(
                                                    ", ",
                                                    stores.stream().map(StoreRow::name).toList())));
        }
        return stores.getFirst();
    }

    private boolean needsCluster() {
        return store.stream().allMatch(NamedStores::isName);
    }

    /**
     * A location also works while the cluster is down. The store's marker then keeps out
     * unencrypted backups.
     */
    private List<StoreRow> registered(Session session) {
        try {
            return new NamedStores(session).list();
        } catch (StorageException e) {
            if (needsCluster() && session.isConfigured()) {
                throw e;
            }
            return List.of();
        }
    }

    private ParameterException usage(String message) {
        return new ParameterException(Objects.requireNonNull(command).commandLine(), message);
    }
}
