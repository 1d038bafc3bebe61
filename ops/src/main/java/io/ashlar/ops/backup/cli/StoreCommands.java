package io.ashlar.ops.backup.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.Period;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.common.objects.BucketSettings;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.ops.backup.ScheduleChange;
import io.ashlar.ops.backup.StoreRegistration;
import io.ashlar.ops.backup.StoreReport;
import io.ashlar.ops.backup.StoreVerifications;
import io.ashlar.ops.backup.StoresReport;
import io.ashlar.ops.backup.VerificationReport;
import io.ashlar.ops.backup.store.BackupKey;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.backup.store.RecoveryKit;
import io.ashlar.ops.backup.store.StoreDefinition;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.DoneReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ashlar store}: the backup stores that are registered in the cluster. */
@Command(
        name = "store",
        addMethodSubcommands = false,
        description = "Manages backup stores, with their keys, credentials and recovery kits.")
public final class StoreCommands {
    private static final String SAVE_KIT =
            "Where to write the recovery kit (default: NAME-recovery-kit.txt). No file is overwritten.";

    private final Session session;
    private final NamedStores stores;
    private final StoreRegistration registration;
    private final StoreVerifications verifications;

    @Spec private CommandSpec spec = CommandSpec.create();

    public StoreCommands(Session session) {
        this.session = session;
        this.stores = new NamedStores(session);
        this.registration = new StoreRegistration(session, session.warnings());
        this.verifications = new StoreVerifications(session);
    }

    @Command(
            name = "add",
            description = {
                "Tests a backup store, writes its recovery kit, and registers it for all commands and processes.",
                "It generates a key. The S3 settings of a new store default to the variables of AWS tools."
            })
    void add(
            @Parameters(index = "0", arity = "0..1", paramLabel = "NAME") Optional<String> name,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            paramLabel = "LOCATION",
                            description =
                                    "A directory that all runners share, or s3://BUCKET/PREFIX.")
                    Optional<String> location,
            @Option(
                            names = "--kit",
                            paramLabel = "FILE",
                            description =
                                    "Takes the key, and all that is not given, from a recovery kit.")
                    Optional<Path> kit,
            @Option(
                            names = "--key",
                            paramLabel = "FILE",
                            description = "Takes an existing key from this file.")
                    Optional<Path> key,
            @Option(names = "--no-key", description = "Does not encrypt the backups.")
                    boolean noKey,
            @Option(names = "--save-kit", paramLabel = "FILE", description = SAVE_KIT)
                    Optional<Path> saveKit,
            @Mixin BucketOptions bucket) {
        if (Collections.frequency(List.of(kit.isPresent(), key.isPresent(), noKey), true) > 1) {
            throw usage("use only one of --kit, --key and --no-key");
        }
        if (!name.stream().allMatch(ObjectNames::isValid)) {
            throw usage("the name of a store has " + ObjectNames.FORM);
        }
        if (kit.isPresent()) {
            StoreDefinition saved = RecoveryKit.read(kit.get());
            StoreDefinition store =
                    bucket.applyTo(
                            new StoreDefinition(
                                    name.orElse(saved.name()),
                                    location.map(StoreLocation::of).orElse(saved.location()),
                                    saved.key(),
                                    saved.bucket()));
            boolean save = saveKit.isPresent() || !store.equals(saved);
            registration.warnIfEmpty(store);
            register(
                    store,
                    save ? saveKit.orElseGet(() -> unusedKitPath(store.name())) : kit.get(),
                    save,
                    false,
                    registration.isKitConfirmed(store, store.equals(saved)));
        } else if (name.isPresent() && location.isPresent()) {
            Path file = saveKit.orElse(kitPath(name.get(), ""));
            StoreDefinition store =
                    define(
                            name.get(),
                            StoreLocation.of(location.get()),
                            noKey ? Optional.of("") : key.map(BackupKey::readText),
                            file,
                            bucket);
            register(store, file, true, false, registration.isKitConfirmed(store, false));
        } else {
            throw usage("Missing required parameters: 'NAME' and 'LOCATION', or --kit");
        }
    }

    /** A repeated command keeps the key and the settings of the first one. */
    private StoreDefinition define(
            String name, String location, Optional<String> key, Path kit, BucketOptions bucket) {
        Optional<StoreDefinition> earlier = registration.earlier(name, location, kit);
        StoreDefinition store =
                new StoreDefinition(
                        name,
                        location,
                        key.or(() ->
                                        earlier.map(StoreDefinition::key)
                                                .filter(text -> !text.isEmpty()))
                                .orElseGet(BackupKey::generate),
                        earlier.map(StoreDefinition::bucket).orElse(BucketSettings.NONE));
        return earlier.isPresent() || store.isDirectory()
                ? bucket.applyTo(store)
                : store.with(
                        bucket.create(
                                System.getenv(),
                                settings -> StoreRegistration.answers(store.with(settings))));
    }

    @Command(
            name = "set",
            description =
                    "Tests and changes a store's credentials or other S3 settings, and writes a new recovery kit.")
    void set(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--mark",
                            description =
                                    "Accepts a location that lacks the store's marker, such as a new disk.")
                    boolean mark,
            @Option(names = "--save-kit", paramLabel = "FILE", description = SAVE_KIT)
                    Optional<Path> saveKit,
            @Mixin BucketOptions bucket) {
        register(
                bucket.applyTo(stores.definition(name)),
                saveKit.orElseGet(() -> unusedKitPath(name)),
                true,
                mark,
                false);
    }

    private void register(
            StoreDefinition store, Path kit, boolean saveKit, boolean mark, boolean kitConfirmed) {
        StoreRow row = registration.register(store, kit, saveKit, mark, kitConfirmed);
        session.print(
                StoreReport.of(
                        row,
                        store.bucket(),
                        store.describeProtection(),
                        Optional.of(StoreLocation.absolute(kit)).filter(_ -> saveKit),
                        StoreVerifications.of(verifications.list(), row)));
    }

    private static Path kitPath(String name, String suffix) {
        return Path.of(name + "-recovery-kit" + suffix + ".txt");
    }

    private static Path unusedKitPath(String name) {
        Path path = kitPath(name, "");
        for (int number = 2; Files.exists(path); number++) {
            path = kitPath(name, "-" + number);
        }
        return path;
    }

    @Command(name = "list", description = "Lists the registered stores.")
    void list() {
        session.print(StoresReport.of(verifications.list()));
    }

    @Command(name = "show", description = "Shows a store's settings, without its secrets.")
    void show(@Parameters(paramLabel = "NAME") String name) {
        StoreRow row = stores.row(name);
        session.print(
                StoreReport.of(
                        row,
                        stores.definition(name).bucket(),
                        Optional.empty(),
                        Optional.empty(),
                        StoreVerifications.of(verifications.list(), row)));
    }

    @Command(
            name = "verification",
            description = "Shows or changes a store's periodic verification.")
    void verification(
            @Parameters(paramLabel = "STORE") String store,
            @Option(
                            names = "--every",
                            paramLabel = "PERIOD|off",
                            converter = ScheduledBackupCommands.DrillsConverter.class,
                            description = "The period (initially 30d).")
                    Optional<String> every,
            @Option(
                            names = "--bandwidth",
                            paramLabel = "SIZE",
                            description = "Bytes per second (initially 0: automatic).")
                    Optional<ByteSize> bandwidth) {
        Optional<Long> seconds =
                every.map(text -> ScheduleChange.parseDrills(text).map(Period::seconds).orElse(0L));
        VerificationRow changed =
                verifications.change(
                        stores.resolve(new BackupStoreAccess(store, "")).location(),
                        (row, now) ->
                                row.with(
                                        new VerificationRow.Settings(
                                                seconds.orElse(row.settings().periodSeconds()),
                                                bandwidth
                                                        .map(ByteSize::bytes)
                                                        .orElse(row.settings().bytesPerSecond())),
                                        now));
        session.print(VerificationReport.of(changed));
    }

    @Command(
            name = "kit",
            description = "Writes a store's recovery kit again. No file is overwritten.")
    void kit(
            @Parameters(index = "0", paramLabel = "NAME") String name,
            @Parameters(index = "1", paramLabel = "FILE") Path file) {
        registration.writeKit(file, stores.definition(name));
        session.print(new DoneReport("wrote", file.toString()));
    }

    @Command(name = "confirm", description = "Records that the recovery kit was copied elsewhere.")
    void confirm(@Parameters(paramLabel = "NAME") String name) {
        registration.confirmKit(name);
        session.print(new DoneReport("confirmed", name));
    }

    @Command(
            name = "remove",
            description = "Removes a store and its key from the cluster. The backups stay.")
    void remove(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--kit",
                            paramLabel = "FILE",
                            description =
                                    "The store's recovery kit, which shows that the key is not lost.")
                    Optional<Path> kit,
            @Option(names = "--force", description = "Removes an encrypted store without --kit.")
                    boolean force) {
        registration.remove(name, kit, force);
        session.print(new DoneReport("removed", name));
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.subcommands().get("add"), message);
    }
}
