package io.ashlar.ops.kubernetes.claim;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.backup.ScheduleChange;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.kubernetes.service.Requests;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The schedules that the parameters of a storage class give to each of its volumes.
 *
 * @param store the store for backups and restores; empty if the controller has none
 * @param namesStore whether the class names its store, instead of using the controller's
 */
record ClassSchedules(
        Optional<ScheduleSettings> snapshots,
        Optional<ScheduleSettings> backups,
        Optional<BackupStoreAccess> store,
        boolean namesStore) {

    static final String NO_STORE =
            "the controller has no backup store: set the chart's value backup.store, or --backup-store";

    private static final String SNAPSHOT_EVERY = "snapshotEvery";
    private static final String SNAPSHOT_AT = "snapshotAt";
    private static final String SNAPSHOT_KEEP = "snapshotKeep";
    private static final String BACKUP_EVERY = "backupEvery";
    private static final String BACKUP_AT = "backupAt";
    private static final String BACKUP_KEEP = "backupKeep";
    private static final String DRILL_EVERY = "backupDrillEvery";
    private static final String BACKUP_STORE = "backupStore";
    private static final List<String> SNAPSHOT_OPTIONS = List.of(SNAPSHOT_AT, SNAPSHOT_KEEP);
    private static final List<String> BACKUP_OPTIONS =
            List.of(
                    BACKUP_AT,
                    DRILL_EVERY,
                    BACKUP_KEEP,
                    BACKUP_KEEP + "Hourly",
                    BACKUP_KEEP + "Daily",
                    BACKUP_KEEP + "Weekly",
                    BACKUP_KEEP + "Monthly");

    static final Set<String> PARAMETERS =
            Stream.of(
                            List.of(SNAPSHOT_EVERY, BACKUP_EVERY, BACKUP_STORE),
                            SNAPSHOT_OPTIONS,
                            BACKUP_OPTIONS)
                    .flatMap(List::stream)
                    .collect(Collectors.toUnmodifiableSet());

    /** It leaves room for the temporary snapshots of backups and clones. */
    private static final int MAX_SNAPSHOTS = 200;

    /**
     * Parses the parameters, and refuses invalid ones before a volume is created.
     *
     * @param defaultStore the controller's store and key
     */
    static ClassSchedules of(
            Map<String, String> parameters,
            Optional<BackupStoreAccess> defaultStore,
            Supplier<NamedStores> stores) {
        requireWith(parameters, SNAPSHOT_OPTIONS, SNAPSHOT_EVERY);
        requireWith(parameters, List.of(SNAPSHOT_EVERY), SNAPSHOT_KEEP);
        requireWith(parameters, BACKUP_OPTIONS, BACKUP_EVERY);
        Optional<String> location = value(parameters, BACKUP_STORE, ClassSchedules::location);
        if (parameters.containsKey(BACKUP_EVERY)
                && location.filter(given -> !ObjectNames.isValid(given)).isPresent()
                && defaultStore
                        .map(BackupStoreAccess::location)
                        .filter(ObjectNames::isValid)
                        .isPresent()) {
            throw invalid(
                    "the backups in '%s' would not be encrypted, because the controller's store is a registered one: register this one too with 'ashlar store add', and give its name as '%s'"
                            .formatted(location.orElseThrow(), BACKUP_STORE));
        }
        Optional<BackupStoreAccess> store =
                location.filter(ObjectNames::isValid)
                        .map(name -> registered(stores.get(), name))
                        .or(() ->
                                defaultStore.map(given ->
                                        new BackupStoreAccess(
                                                location.orElse(given.location()),
                                                given.keySource())))
                        .map(given ->
                                parameters.containsKey(BACKUP_EVERY)
                                        ? stores.get().resolve(given)
                                        : given);
        return new ClassSchedules(
                recurrence(parameters, SNAPSHOT_EVERY, SNAPSHOT_AT)
                        .map(times ->
                                ScheduleSettings.ofSnapshots(
                                        times, count(parameters, SNAPSHOT_KEEP, MAX_SNAPSHOTS))),
                recurrence(parameters, BACKUP_EVERY, BACKUP_AT)
                        .map(times ->
                                ScheduleSettings.ofBackups(
                                        times,
                                        task(parameters, store),
                                        value(parameters, DRILL_EVERY, ClassSchedules::period))),
                store,
                location.isPresent());
    }

    private static BackupTask task(
            Map<String, String> parameters, Optional<BackupStoreAccess> given) {
        BackupStoreAccess store =
                given.orElseThrow(
                        () -> invalid("'%s' is set, but %s".formatted(BACKUP_EVERY, NO_STORE)));
        if (new StorageClass(parameters, Map.of()).encrypted() && store.keySource().isEmpty()) {
            throw invalid(
                    "the backups of encrypted volumes need a key: set the chart's value backup.keySecretName, or --backup-key");
        }
        Function<String, Integer> keep =
                suffix -> count(parameters, BACKUP_KEEP + suffix, Integer.MAX_VALUE);
        return store.task(
                new BackupTask.Keep(
                        keep.apply(""),
                        keep.apply("Hourly"),
                        keep.apply("Daily"),
                        keep.apply("Weekly"),
                        keep.apply("Monthly")));
    }

    private static void requireWith(
            Map<String, String> parameters, List<String> names, String needed) {
        for (String name : names) {
            if (parameters.containsKey(name) && !parameters.containsKey(needed)) {
                throw invalid("'%s' needs '%s'".formatted(name, needed));
            }
        }
    }

    private static Optional<Recurrence> recurrence(
            Map<String, String> parameters, String every, String at) {
        LocalTime time =
                value(parameters, at, ScheduleChange::parseTime).orElse(LocalTime.MIDNIGHT);
        return value(parameters, every, ClassSchedules::period)
                .map(period -> new Recurrence(period, time.toSecondOfDay()));
    }

    private static Period period(String text) {
        Period period = Period.parse(text);
        if (ScheduleSettings.isTooLong(period)) {
            throw new IllegalArgumentException("a period is at most a year, not " + period);
        }
        return period;
    }

    private static BackupStoreAccess registered(NamedStores stores, String name) {
        return stores.list().stream()
                .filter(row -> row.name().equals(name))
                .findFirst()
                .map(BackupStoreAccess::of)
                .orElseThrow(() ->
                        invalid(
                                "'%s': name an absolute path, s3://BUCKET/PREFIX, or a store from 'ashlar store list'"
                                        .formatted(BACKUP_STORE)));
    }

    private static String location(String text) {
        if (ObjectNames.isValid(text)) {
            return text;
        }
        if (!text.startsWith("/") && !text.contains("://")) {
            throw new IllegalArgumentException("name an absolute path, or s3://BUCKET/PREFIX");
        }
        return StoreLocation.of(text);
    }

    /** Returns 0 for a parameter that is not set. */
    private static int count(Map<String, String> parameters, String name, int maximum) {
        String text = parameters.get(name);
        if (text == null) {
            return 0;
        }
        int count = text.strip().matches("[0-9]{1,9}") ? Integer.parseInt(text.strip()) : 0;
        if (count < 1 || count > maximum) {
            throw invalid(
                    "'%s' is '%s'; it must be a whole number %s"
                            .formatted(
                                    name,
                                    text,
                                    count < 1 ? "of at least 1" : "of at most " + maximum));
        }
        return count;
    }

    private static <T> Optional<T> value(
            Map<String, String> parameters, String name, Function<String, T> parser) {
        try {
            return Optional.ofNullable(parameters.get(name)).map(String::strip).map(parser);
        } catch (IllegalArgumentException | StorageException e) {
            throw invalid("'%s': %s".formatted(name, e.getMessage()));
        }
    }

    private static RuntimeException invalid(String message) {
        return Requests.invalid("parameters: " + message);
    }
}
