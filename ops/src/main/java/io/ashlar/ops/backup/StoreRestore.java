package io.ashlar.ops.backup;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.backup.RestorePlanReport.OmittedVolume;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.RestorePlan;
import io.ashlar.ops.backup.store.RestorePlan.Restorable;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.FreeSpace;
import io.ashlar.ops.report.Count;
import io.ashlar.ops.report.Times;
import io.ashlar.ops.volume.ClusterEncryption;
import io.ashlar.ops.volume.RewriteRequest;
import io.ashlar.ops.volume.VolumeCreation;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Restores a cluster from a store. It keeps no state of its own: a repetition makes the same plan,
 * and recognizes the volumes of an earlier attempt by their labels and identities. The steps are:
 *
 * <ol>
 *   <li>Restore the volumes. No schedule runs yet, so nothing prunes a backup of the plan.
 *   <li>Take over their backups, without which their first scheduled run would be refused.
 *   <li>Set the schedules and the rest of the configuration.
 *   <li>Store this cluster's record, and only then name it as the successor.
 * </ol>
 */
public final class StoreRestore {

    /**
     * What the operator asks for.
     *
     * @param trial whether to take nothing over
     * @param settings those that replace the saved ones
     * @param masterKey encrypts the volumes that were encrypted
     */
    public record Options(
            RestorePlan.Scope scope,
            boolean instant,
            boolean trial,
            VolumeSettings settings,
            Optional<Path> masterKey) {}

    private record Pending(
            RestorePlan.Volume volume, Restorable from, RestoreSpace.Demand demand) {}

    private final ClusterAccess cluster;
    private final BackupStoreAccess store;
    private final Backups backups;
    private final Options options;
    private final ClusterState before;
    private final RestorePlan plan;
    private final RestoreSpace space;
    private final RestoredConfiguration configuration;

    private final List<Pending> pending = new ArrayList<>();
    private final Map<String, String> conflicts = new TreeMap<>();
    private final List<OmittedVolume> leftOut = new ArrayList<>();
    private final Map<RestorePlan.Volume, VolumeRow> complete = new LinkedHashMap<>();
    private final List<String> existing = new ArrayList<>();
    private final List<String> restored = new ArrayList<>();
    private final Map<String, String> failed = new TreeMap<>();

    /** Whether the backups of some volumes stay those of the other cluster until a promotion. */
    private boolean hasReplicas;

    /** Makes the plan, and compares it with the cluster. This changes nothing. */
    public StoreRestore(
            ClusterAccess cluster,
            BackupStoreAccess store,
            Backups backups,
            Options options,
            Consumer<String> warnings) {
        this.cluster = cluster;
        this.store = store;
        this.backups = backups;
        this.options = options;
        this.before = ClusterState.read(cluster);
        this.plan = backups.planRestore(options.scope, before.id());
        this.space = new RestoreSpace(cluster);

        if (plan.volumes().isEmpty()) {
            throw new StorageException(ErrorCode.NOT_FOUND, nothingFound(options.scope));
        }
        plan.warnings().forEach(warnings);
        List<VolumeRow> others = classify();
        this.configuration =
                new RestoredConfiguration(cluster, before, plan, store, options, others, warnings);
    }

    private static String nothingFound(RestorePlan.Scope scope) {
        return "this store has no backup"
                + (scope.prefix().isEmpty()
                        ? ""
                        : " of a volume with the prefix '" + scope.prefix() + "'")
                + scope.at().map(time -> " until " + time).orElse("");
    }

    /**
     * Compares the plan with the volumes that exist, and returns those that it does not concern.
     */
    private List<VolumeRow> classify() {
        Set<VolumeRow> others = new LinkedHashSet<>(before.volumes());
        Map<String, VolumeRow> byName = new HashMap<>();
        Map<DiskIdentity, VolumeRow> byDisk = new HashMap<>();
        for (VolumeRow row : before.volumes()) {
            byName.put(row.name(), row);
            byDisk.put(before.disk(row.id()), row);
        }
        for (RestorePlan.Volume volume : plan.volumes()) {
            Optional<VolumeRow> named = Optional.ofNullable(byName.get(volume.name()));
            Optional<VolumeRow> same =
                    volume.disk()
                            .map(byDisk::get)
                            .or(() -> named.filter(row -> isMadeFor(volume, row)))
                            .filter(row -> !isUnfinished(row));
            if (volume.choice() instanceof RestorePlan.LeftOut(String reason)) {
                leftOut.add(new OmittedVolume(volume.name(), reason));
            } else if (same.filter(ClusterState::isReplica).isPresent()) {
                leftOut.add(new OmittedVolume(volume.name(), "this cluster has its replica"));
                hasReplicas = true;
            } else if (same.isPresent()) {
                others.remove(same.get());
                existing.add(volume.name());
                complete.put(volume, same.get());
            } else {
                named.ifPresent(others::remove);
                classifyAbsent(volume, named);
            }
        }
        if (!isOwn()) {
            Set<Long> instants =
                    pending.stream()
                            .map(each -> each.from.backup().atMillis())
                            .collect(Collectors.toSet());
            complete.forEach((volume, row) ->
                    conflict(volume, row, instants)
                            .ifPresent(reason -> conflicts.put(row.name(), reason)));
        }
        return List.copyOf(others);
    }

    /**
     * Returns why an existing volume with the identity of a planned one must not stand in for it.
     */
    private Optional<String> conflict(
            RestorePlan.Volume volume, VolumeRow row, Set<Long> pendingInstants) {
        if (volume.disk().isEmpty() || isRestoredAsPlanned(volume, row)) {
            return Optional.empty();
        }
        String own = before.id().toString();
        DiskIdentity disk = volume.disk().get();
        if (disk.cluster().equals(before.id())
                || backups.takeovers().hasTakenOver(plan.cluster(), disk, own)) {
            return Optional.of("it is the earlier volume that the other cluster has replaced");
        }
        boolean partnerIsPending =
                volume.choice() instanceof Restorable from
                        && pendingInstants.contains(from.backup().atMillis());
        return Optional.of("it was restored from another backup")
                .filter(_ -> partnerIsPending || isOfOtherPlan(volume, disk, row));
    }

    /**
     * Whether this command has restored a volume from this store at another instant. After a
     * takeover, the backup that it used may have been pruned.
     */
    private boolean isOfOtherPlan(RestorePlan.Volume volume, DiskIdentity disk, VolumeRow row) {
        if (!(volume.choice() instanceof Restorable from)
                || !row.labels().getOrDefault(Labels.RESTORED_BY, "").startsWith(requestPrefix())) {
            return false;
        }
        long until = options.scope.untilMillis();
        return backups.takeovers()
                .contentMillis(before.id().toString(), disk, plan.cluster())
                .filter(content -> content > 0)
                .map(content -> content < from.backup().atMillis() || content > until)
                .orElseGet(() ->
                        backups.list(Optional.of(from.backup().volume())).stream()
                                .anyMatch(other -> isRestoredFrom(other, row)));
    }

    private void classifyAbsent(RestorePlan.Volume volume, Optional<VolumeRow> named) {
        if (volume.choice() instanceof RestorePlan.Missing(String reason)) {
            failed.put(volume.name(), reason);
        } else if (volume.choice() instanceof Restorable from) {
            boolean isTaken = named.filter(row -> !isMadeFor(volume, row)).isPresent();
            if (isTaken && isOwn()) {
                leftOut.add(new OmittedVolume(volume.name(), "another volume has its name now"));
                return;
            }
            if (isTaken) {
                conflicts.put(volume.name(), "another volume has taken its name");
            }
            pending.add(new Pending(volume, from, space.demand(from, options.settings)));
        }
    }

    private boolean isOwn() {
        return plan.cluster().equals(before.id().toString());
    }

    /** If the store does not show which volume is meant, the operator has chosen by name. */
    private boolean isMadeFor(RestorePlan.Volume volume, VolumeRow row) {
        return volume.choice() instanceof Restorable from
                ? isRestoredFrom(from.backup(), row)
                        || isRestoring(from, row, true)
                        || isRestoring(from, row, false)
                : volume.disk().isEmpty();
    }

    private boolean isRestoredAsPlanned(RestorePlan.Volume volume, VolumeRow row) {
        return planned(volume).filter(backup -> isRestoredFrom(backup, row)).isPresent();
    }

    private boolean isRestoredFrom(Backup backup, VolumeRow row) {
        return BackupRestore.hasRestored(request(backup, true), row)
                || BackupRestore.hasRestored(request(backup, false), row);
    }

    private boolean isRestoring(Restorable from, VolumeRow row, boolean instant) {
        return BackupRestore.isRestoring(request(from.backup(), instant), row)
                || (instant && InstantRestore.isPending(from.backup(), row));
    }

    private static boolean isUnfinished(VolumeRow row) {
        return InstantRestore.isUnfinished(row) || RewriteRow.describe(row).isPresent();
    }

    /** Returns the id that all attempts to restore this backup here have in common. */
    private UUID request(Backup backup, boolean instant) {
        String text =
                String.join(
                        " ",
                        backup.fullName(),
                        Backups.version(backup),
                        instant ? "instant" : "copy");
        return UUID.fromString(requestPrefix() + Sha256.ofText(text).substring(0, 12));
    }

    /** Returns the start of the ids of all requests of this command in this cluster. */
    private String requestPrefix() {
        return before.id().toString().substring(0, 24);
    }

    public RestorePlanReport plan() {
        List<String> notes = new ArrayList<>(plan.warnings());
        pending.stream()
                .map(each -> each.from.remark())
                .filter(text -> !text.isEmpty())
                .forEach(notes::add);
        notes.addAll(configuration.notes());
        return new RestorePlanReport(
                plan.cluster(),
                plan.record().map(version -> Times.utc(version.atMillis())).orElse(""),
                pending.stream()
                        .map(each ->
                                new RestorePlanReport.PlannedVolume(
                                        each.volume.name(),
                                        each.from.backup().fullName(),
                                        Times.utc(each.from.backup().atMillis()),
                                        each.demand.dataBytes(),
                                        each.demand.mirrors()))
                        .toList(),
                List.copyOf(leftOut),
                failed.entrySet().stream()
                        .map(each -> new OmittedVolume(each.getKey(), each.getValue()))
                        .toList(),
                RestoreSpace.needed(demands()),
                space.freeBytes(),
                notes);
    }

    /** An interrupted restore has reserved its space already. */
    private List<RestoreSpace.Demand> demands() {
        Set<String> begun =
                before.volumes().stream().map(VolumeRow::name).collect(Collectors.toSet());
        return pending.stream()
                .filter(each -> !begun.contains(each.volume.name()))
                .map(Pending::demand)
                .toList();
    }

    /** Returns why no volume should be created. */
    private Optional<String> refusal() {
        if (!conflicts.isEmpty()) {
            List<String> all =
                    conflicts.entrySet().stream()
                            .map(each -> "'%s' (%s)".formatted(each.getKey(), each.getValue()))
                            .toList();
            return Optional.of(
                    "this cluster already has %s: delete or rename these volumes, or add --exclude"
                            .formatted(Count.names(all, "volume")));
        }
        if (pending.isEmpty() && existing.isEmpty() && failed.isEmpty()) {
            return Optional.of(
                    "the plan leaves every volume out: if they were deleted by mistake, add --at with an earlier time");
        }
        if (options.masterKey.isEmpty()
                && pending.stream().anyMatch(each -> each.from.backup().encrypted())
                && ClusterEncryption.state(cluster).current().isEmpty()) {
            return Optional.of(
                    "volumes were encrypted: run 'ashlar settings --encryption on', or add --master-key FILE to encrypt the new ones");
        }
        var _ = VolumeCreation.newKey(options.masterKey); // refuses an unusable file
        return space.lackOfServers(demands()).or(this::lackOfSpace);
    }

    /** The space of volumes that were just deleted comes with a delay. */
    private Optional<String> lackOfSpace() {
        try {
            return new FreeSpace(cluster, _ -> true)
                    .retryWhileGrowing(() -> {
                        new RestoreSpace(cluster)
                                .lackOfSpace(demands())
                                .ifPresent(reason -> {
                                    throw new StorageException(ErrorCode.NO_SPACE, reason);
                                });
                        return Optional.empty();
                    });
        } catch (StorageException e) {
            if (e.code() != ErrorCode.NO_SPACE) {
                throw e;
            }
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Carries the plan out, unless it is refused. A failure does not stop the other steps.
     *
     * @param dryRun whether to stop after the checks
     * @param restores prepares the restore of one backup
     * @param warnings returns the warnings of all restores
     */
    public StoreRestoreReport run(
            boolean dryRun,
            Function<Backup, BackupRestore> restores,
            Supplier<List<String>> warnings) {
        RestorePlanReport planned = plan();
        Optional<String> refusal = refusal();
        if (refusal.isEmpty() && !dryRun) {
            pending.forEach(each ->
                    attempt(
                            each.volume.name(),
                            () -> restore(each, restores.apply(each.from.backup()))));
            finish();
        }
        return new StoreRestoreReport(
                planned, restored, existing, failed, refusal.orElse(""), warnings.get());
    }

    /** An interrupted restore is finished in the way in which it began. */
    private void restore(Pending each, BackupRestore restore) {
        String name = each.volume.name();
        Backups.Original saved = each.from.saved();
        RestoreOptions wanted =
                RestoreOptions.of(
                                RestoreOptions.Caller.OPERATOR,
                                options.settings,
                                VolumeCreation.newKey(
                                        options.masterKey.filter(
                                                _ -> each.from.backup().encrypted())))
                        .withClusterKey(cluster, name, each.from.backup());
        boolean instant =
                cluster.findVolume(name)
                        .map(row -> isRestoring(each.from, row, true))
                        .orElse(options.instant);
        UUID request = request(each.from.backup(), instant);
        restore.describeAs(saved.withSchedules(configuration.leftToVolume(saved)));
        if (instant) {
            restore.instantly(name, Optional.of(request), 0, wanted);
        } else {
            restore.forJob(
                    name,
                    RewriteRequest.ofJob(request, Instant.now()),
                    /* overwrite= */ false,
                    wanted);
        }
        VolumeRow row = cluster.volume(name).volume();
        complete.put(each.volume, row);
        restored.add(each.from.backup().fullName());
        if (row.labels().containsKey(MissingData.LABEL)) {
            failed.put(
                    "part of " + name, "the volume already lacked that data when it was backed up");
        }
    }

    private void finish() {

        Map<Long, VolumeRow> scheduled = new HashMap<>();
        Set<Long> outstanding =
                plan.volumes().stream()
                        .filter(volume -> failed.containsKey(volume.name()))
                        .map(RestorePlan.Volume::id)
                        .collect(Collectors.toCollection(HashSet::new));
        complete.forEach((volume, row) -> {
            if (isOwn() && existing.contains(volume.name()) && !isRestoredAsPlanned(volume, row)) {
                return;
            }
            if (options.trial
                    || attempt("the backups of " + volume.name(), () -> takeOver(volume, row))) {
                scheduled.put(volume.id(), row);
            } else {
                outstanding.add(volume.id());
            }
        });
        if (scheduled.isEmpty()) {
            return;
        }
        attempt(
                "the configuration",
                () ->
                        configuration.apply(
                                scheduled, outstanding, backups.takeovers(), this::attempt));
        if (!options.trial) {
            attempt("the cluster's record", this::succeed);
        }
    }

    private void takeOver(RestorePlan.Volume volume, VolumeRow row) {
        String own = before.id().toString();
        boolean isNew = !existing.contains(volume.name());
        volume.disk()
                .filter(disk ->
                        isNew || !backups.takeovers().hasTakenOver(own, disk, plan.cluster()))
                .ifPresent(disk -> {
                    Optional<Backup> content =
                            planned(volume).filter(backup -> isRestoredFrom(backup, row));
                    backups.takeovers()
                            .takeOver(
                                    own,
                                    row.id(),
                                    plan.cluster(),
                                    content.filter(backup ->
                                                    backup.cluster().equals(plan.cluster()))
                                            .map(Backup::volumeId)
                                            .orElse(volume.id()),
                                    disk,
                                    content.map(Backup::atMillis).orElse(0L),
                                    before.atMillis());
                });
    }

    private void succeed() {
        var _ = ClusterState.read(cluster).saveTo(backups, store);
        if (failed.isEmpty()
                && options.scope.isWhole()
                && !hasReplicas
                && !isOwn()
                && !plan.cluster().isEmpty()) {
            // The other cluster's clock may be ahead.
            long atMillis =
                    plan.volumes().stream()
                            .flatMap(volume -> planned(volume).stream())
                            .mapToLong(Backup::atMillis)
                            .reduce(before.atMillis(), Math::max);
            backups.takeovers().succeed(before.id().toString(), plan.cluster(), atMillis);
        }
    }

    private static Optional<Backup> planned(RestorePlan.Volume volume) {
        return volume.choice() instanceof Restorable from
                ? Optional.of(from.backup())
                : Optional.empty();
    }

    /** Runs a step, records its failure, and returns whether it has succeeded. */
    private boolean attempt(String subject, Runnable step) {
        try {
            step.run();
            return true;
        } catch (StorageException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            failed.put(subject, String.valueOf(e.getMessage()));
            return false;
        }
    }
}
