package io.ashlar.ops.backup;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.Period;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.ClusterRecord;
import io.ashlar.ops.backup.store.ClusterRecords;
import io.ashlar.ops.backup.store.RestorePlan;
import io.ashlar.ops.backup.store.SavedVolume;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.backup.store.Takeovers;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.ReceiverSecrets;
import io.ashlar.ops.cluster.Tokens;
import io.ashlar.ops.report.Count;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives a cluster what a restore brings back besides the volumes: schedules, selectors, settings,
 * tenants and receivers. It only adds what the cluster lacks, so it can be repeated.
 */
final class RestoredConfiguration {
    private static final ClusterRecord.Settings DEFAULTS =
            ClusterState.describe(ClusterSettings.DEFAULT, DeletionSettings.DEFAULT);

    private final ClusterAccess cluster;
    private final ClusterState before;
    private final RestorePlan plan;
    private final RestoredSchedules schedules;
    private final String recordedStore;
    private final StoreRestore.Options options;
    private final Consumer<String> warnings;

    /** The volumes that this cluster has besides those of the plan, which must not be affected. */
    private final List<VolumeRow> others;

    /** The record, unless it is this cluster's own, whose selectors and settings are current. */
    private final Optional<ClusterRecord> foreign;

    RestoredConfiguration(
            ClusterAccess cluster,
            ClusterState before,
            RestorePlan plan,
            BackupStoreAccess store,
            StoreRestore.Options options,
            List<VolumeRow> others,
            Consumer<String> warnings) {
        this.cluster = cluster;
        this.before = before;
        this.plan = plan;
        this.options = options;
        this.others = others;
        this.warnings = warnings;
        this.recordedStore =
                plan.record()
                        .map(ClusterRecords.Version::store)
                        .or(() -> StoreLocation.ifRecordable(store.location()))
                        .orElse("");
        this.schedules = new RestoredSchedules(cluster, recordedStore, store, warnings);
        this.foreign =
                plan.record()
                        .map(ClusterRecords.Version::content)
                        .filter(_ -> !plan.cluster().equals(before.id().toString()));
    }

    /** Says what will not come back. */
    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (plan.record().isEmpty()) {
            notes.add(
                    "the store has no record of this cluster, so deleted volumes return, each volume has the name and settings of its backup, and selectors, tenants, receivers and the cluster's settings are unknown");
        }
        if (options.trial()) {
            notes.add(
                    "this is a trial: the backups are not taken over, and backup schedules, tenants and receivers are left out");
        }
        if (foreign.isPresent() && !isWhole()) {
            notes.add(
                    "with --prefix, the selectors, tenants, receivers and the cluster's settings are left out");
        }
        foreign.filter(_ -> !options.trial() && isWhole())
                .ifPresent(record -> addNotes(record, notes));
        return notes;
    }

    private boolean isWhole() {
        return options.scope().prefix().isEmpty();
    }

    private boolean affectsOthers(ClusterRecord.Selector selector) {
        return others.stream()
                .anyMatch(row -> row.labels().entrySet().containsAll(selector.labels().entrySet()));
    }

    private boolean isWithheld(ClusterRecord.Tenant tenant) {
        return tenant.hash().isEmpty()
                || others.stream().anyMatch(row -> row.name().startsWith(tenant.prefix()));
    }

    private void addNotes(ClusterRecord record, List<String> notes) {
        notes.add(
                "the record has %s, %s, %s and %s"
                        .formatted(
                                Count.of(record.schedules().size(), "schedule"),
                                Count.of(record.selectors().size(), "selector"),
                                Count.of(record.tenants().size(), "token"),
                                Count.of(record.receivers().size(), "receiver")));
        if (!others.isEmpty()) {
            notes.add(
                    "this cluster has other volumes, so it keeps its settings, and gets no selector or token that would apply to them");
        }
        Stream.concat(
                        record.schedules().stream().map(ClusterRecord.Schedule::settings),
                        record.selectors().stream().map(ClusterRecord.Selector::settings))
                .filter(schedules::usesOtherStore)
                .map(SavedVolume.Schedule::store)
                .distinct()
                .forEach(store ->
                        notes.add(
                                "the schedules for the store at %s are left out: add that store, and repeat this command with it"
                                        .formatted(store)));
        record.tenants().stream()
                .filter(this::isWithheld)
                .forEach(tenant ->
                        notes.add(
                                "token '%s' is left out, because the store has no key, or the token may have been revoked or covers other volumes: it had the prefix '%s', and quotas of %s and %s"
                                        .formatted(
                                                tenant.name(),
                                                tenant.prefix(),
                                                new ByteSize(tenant.quota().bytes()),
                                                Count.of(tenant.quota().volumes(), "volume"))));
        record.receivers().stream()
                .filter(receiver -> receiver.settings().isEmpty())
                .forEach(receiver ->
                        notes.add(
                                "receiver '%s' (%s, %s) is left out, because the record lacks its secrets, as in any store without a key: use 'ashlar notify add'"
                                        .formatted(
                                                receiver.name(),
                                                receiver.kind(),
                                                receiver.target())));
        if (!record.replicationGroups().isEmpty()) {
            notes.add(
                    "replication is left out: set it up again for "
                            + Count.names(record.replicationGroups(), "group"));
        }
    }

    /**
     * Returns the schedules that the restore of a single volume must handle. Without a record,
     * those are the ones that {@link #apply} cannot set.
     */
    List<AppliedSchedule> leftToVolume(Backups.Original saved) {
        return foreign.isPresent()
                ? List.of()
                : saved.schedules().stream().filter(row -> !isSetLater(row)).toList();
    }

    private boolean isSetLater(AppliedSchedule row) {
        return !row.derived()
                && row.settings()
                        .backup()
                        .filter(task -> task.store().equals(recordedStore))
                        .isPresent();
    }

    /**
     * Returns the recorded schedules. For a volume that the record lacks, they are those of its
     * backup, and the volumes of one instant share theirs.
     */
    private List<ClusterRecord.Schedule> allSchedules() {
        List<ClusterRecord.Schedule> all =
                new ArrayList<>(foreign.map(ClusterRecord::schedules).orElse(List.of()));
        Set<Long> recorded =
                foreign.stream()
                        .flatMap(record -> record.volumes().stream())
                        .map(ClusterRecord.Volume::id)
                        .collect(Collectors.toSet());
        Map<List<Object>, ClusterRecord.Schedule> saved = new LinkedHashMap<>();
        for (RestorePlan.Volume volume : plan.volumes()) {
            if (volume.choice() instanceof RestorePlan.Restorable(var backup, var original, _)
                    && !recorded.contains(volume.id())) {
                for (AppliedSchedule row : original.schedules()) {
                    if (isSetLater(row)) {
                        saved.computeIfAbsent(
                                        List.of(
                                                row,
                                                row.shared() ? backup.atMillis() : volume.id()),
                                        _ ->
                                                new ClusterRecord.Schedule(
                                                        new ArrayList<>(),
                                                        SavedVolume.Schedule.of(row)))
                                .volumes()
                                .add(volume.id());
                    }
                }
            }
        }
        all.addAll(saved.values());
        return all;
    }

    /**
     * Sets everything.
     *
     * @param restored the volumes that are complete, by their ids in the plan
     * @param outstanding the ids of the volumes that a repetition is to restore
     * @param attempt runs a step, which it is given with its subject, and returns whether it
     *     succeeds
     */
    void apply(
            Map<Long, VolumeRow> restored,
            Set<Long> outstanding,
            Takeovers takeovers,
            BiPredicate<String, Runnable> attempt) {
        List<ClusterRecord.Selector> selectors =
                foreign
                        .filter(_ -> isWhole())
                        .map(ClusterRecord::selectors)
                        .orElse(List.of())
                        .stream()
                        .filter(selector ->
                                isWanted(selector.settings()) && !affectsOthers(selector))
                        .toList();
        Set<Long> planned =
                plan.volumes().stream().map(RestorePlan.Volume::id).collect(Collectors.toSet());
        for (ClusterRecord.Schedule schedule : allSchedules()) {
            List<VolumeRow> volumes =
                    schedule.volumes().stream()
                            .flatMap(id -> Stream.ofNullable(restored.get(id)))
                            .toList();
            if (volumes.isEmpty()
                    || !isWanted(schedule.settings())
                    || isGivenBy(selectors, schedule, volumes.getFirst())) {
                continue;
            }
            String subject = "a schedule of " + volumes.getFirst().name();
            if (schedule.volumes().stream().anyMatch(outstanding::contains)) {
                // A run for these volumes could prune the instant that they share with the others.
                warnings.accept(subject + " is not set until its other volumes are restored too");
            } else {
                var _ = attempt.test(subject, () -> schedules.set(volumes, schedule.settings()));
                if (!planned.containsAll(schedule.volumes())) {
                    warnings.accept(
                            subject
                                    + " is set without its excluded volumes, and may prune their common instant: to get them at that instant, name it with 'ashlar backup restore VOLUME@NAME'");
                }
            }
        }

        Map<String, Runnable> steps = new LinkedHashMap<>();
        selectors.forEach(each ->
                steps.put(
                        "the selector %s for %s"
                                .formatted(Labels.text(each.labels()), purpose(each.settings())),
                        () -> schedules.set(each)));
        BooleanSupplier runAll =
                () ->
                        steps.entrySet().stream()
                                .filter(step -> !attempt.test(step.getKey(), step.getValue()))
                                .toList()
                                .isEmpty();
        if (options.trial()) {
            var _ = runAll.getAsBoolean();
        } else if (foreign.isPresent() && isWhole()) {
            addSteps(foreign.get(), steps);
            takeovers.once(before.id().toString(), "configuration-" + plan.cluster(), runAll);
        }
    }

    private boolean isWanted(SavedVolume.Schedule schedule) {
        return schedule.store().isEmpty()
                || !(options.trial() || schedules.usesOtherStore(schedule));
    }

    /** A derived schedule becomes the volume's own if its selector is left out. */
    private static boolean isGivenBy(
            List<ClusterRecord.Selector> selectors,
            ClusterRecord.Schedule schedule,
            VolumeRow volume) {
        return schedule.settings().derived()
                && selectors.stream()
                        .filter(each ->
                                purpose(each.settings()).equals(purpose(schedule.settings())))
                        .anyMatch(each ->
                                volume.labels().entrySet().containsAll(each.labels().entrySet()));
    }

    private static String purpose(SavedVolume.Schedule saved) {
        return saved.toModel().settings().purpose();
    }

    private void addSteps(ClusterRecord record, Map<String, Runnable> steps) {
        if (others.isEmpty()) {
            steps.put("the cluster's settings", () -> configure(record.settings()));
        }
        record.tenants().forEach(each -> steps.put("token " + each.name(), () -> add(each)));
        record.receivers().forEach(each -> steps.put("receiver " + each.name(), () -> add(each)));
    }

    /** A value that the operator has already changed in this cluster stays. */
    private void configure(ClusterRecord.Settings saved) {
        ClusterSettings settings =
                new ClusterSettings(
                        merged(saved, ClusterRecord.Settings::copyBytesPerSecond),
                        Duration.ofSeconds(
                                merged(saved, ClusterRecord.Settings::repairAfterSeconds)));
        DeletionSettings deletion =
                DeletionSettings.of(
                        Optional.of(merged(saved, ClusterRecord.Settings::undeleteSeconds))
                                .filter(seconds -> seconds > 0)
                                .map(Period::new),
                        merged(saved, ClusterRecord.Settings::deleteSnapshotsForSpace));
        if (!ClusterState.describe(settings, deletion).equals(before.record().settings())) {
            cluster.submit(new Command.Configure(settings), Answer.class);
            cluster.submit(new Command.ConfigureDeletion(deletion), Answer.class);
        }
    }

    private <T> T merged(
            ClusterRecord.Settings saved, Function<ClusterRecord.Settings, T> setting) {
        T current = setting.apply(before.record().settings());
        return current.equals(setting.apply(DEFAULTS)) ? setting.apply(saved) : current;
    }

    private void add(ClusterRecord.Tenant tenant) {
        boolean renews = tenant.expiresAtMillis() == 0;
        long lifetime =
                renews ? tenant.lifetimeMillis() : tenant.expiresAtMillis() - before.atMillis();
        if (isWithheld(tenant)
                || lifetime <= 0
                || before.record().tenants().stream()
                        .anyMatch(own -> own.name().equals(tenant.name()))) {
            return;
        }
        cluster.submit(
                new Command.CreateToken(
                        tenant.name(),
                        tenant.hash(),
                        tenant.role(),
                        tenant.prefix(),
                        tenant.quota(),
                        Duration.ofMillis(lifetime),
                        tenant.storage()),
                Answer.Tokens.class);
        if (renews) {
            new Tokens(cluster).renew(tenant.name(), /* force= */ true);
        }
    }

    private void add(ClusterRecord.Receiver receiver) {
        if (!receiver.settings().isEmpty()
                && before.record().receivers().stream()
                        .noneMatch(own -> own.name().equals(receiver.name()))) {
            ReceiverRow row =
                    ReceiverSecrets.newRow(
                            receiver.name(),
                            receiver.kind(),
                            receiver.target(),
                            receiver.settings(),
                            cluster.sealingKey());
            cluster.submit(new Command.AddReceiver(row), Answer.class);
        }
    }
}
