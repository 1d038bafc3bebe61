package io.ashlar.ops.backup;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectorStatus;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.volume.CopyWarnings;
import io.ashlar.ops.volume.DiskIdentities;
import io.ashlar.ops.volume.VolumeSettingsChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Gives a restored volume the I/O limits, labels, schedules, NVMe UUID and delete protection of the
 * saved one, and warns of each that it does not get. This follows the copy, and precedes the end of
 * the rewrite. Every step can be repeated, and none fails the restore.
 */
record Inheritance(
        ClusterAccess cluster,
        BackupStoreAccess store,
        Backup backup,
        Backups.Original saved,
        RestoreOptions options,
        Consumer<String> warnings) {

    /** Completes a volume that the restore has created. */
    void complete(VolumeRow created) {
        withCurrent(
                created,
                volume -> {
                    boolean replacement = replacesOriginal(volume.name());
                    if (replacement) {
                        setLabels(volume);
                        setSchedules(volume);
                        // Kubernetes finds and deletes a claim's volume by its new
                        // PersistentVolume.
                        if (options.caller() != RestoreOptions.Caller.CSI) {
                            setIdentity(volume);
                        }
                    } else {
                        String reason = "it is an additional copy";
                        warnOfDifferences(volume, reason);
                        if (saved.usedByHosts() && options.caller() != RestoreOptions.Caller.CSI) {
                            lacks(volume).identity(reason);
                        }
                    }
                    setSettings(
                            volume, replacement && options.caller() != RestoreOptions.Caller.CSI);
                });
        if (!saved.settings().has(VolumeSetting.MIRRORS)) {
            warnings.accept(
                    "the backup is from an earlier release, which did not record placement, I/O limits and schedules: check those of volume '%s'"
                            .formatted(created.name()));
        }
    }

    /** Warns if a volume that was overwritten is not the original, and lacks something of it. */
    void compare(VolumeRow overwritten) {
        withCurrent(
                overwritten,
                volume -> {
                    if (volume.id().value() != backup.volumeId() || !isSameCluster()) {
                        warnOfDifferences(volume, "an existing volume keeps its own");
                    }
                    VolumeSettings ignored = options.settings().differingFrom(settingsOf(volume));
                    if (!ignored.isEmpty()) {
                        warnings.accept(
                                "volume '%s' exists, so it keeps its settings; if needed, run: ashlar volume set %s %s"
                                        .formatted(
                                                volume.name(), volume.name(), ignored.toOptions()));
                    }
                });
    }

    private void withCurrent(VolumeRow volume, Consumer<VolumeRow> step) {
        failure(() -> step.accept(cluster.volume(volume.name(), volume.id()).volume()))
                .ifPresent(reason ->
                        warnings.accept(
                                "volume '%s' is restored, but may lack its labels, schedules, NVMe UUID and other settings: %s"
                                        .formatted(volume.name(), reason)));
    }

    /** A copy next to its original is often temporary, and nothing would ever prune its backups. */
    private boolean replacesOriginal(String name) {
        if (options.caller() == RestoreOptions.Caller.CSI) {
            return ClaimName.of(saved.labels())
                    .filter(claim ->
                            claim.toString()
                                    .equals(options.labels().get(ClaimName.RESTORING_LABEL)))
                    .isPresent();
        }
        return name.equals(saved.name())
                || (cluster.findVolume(backup.volume()).isEmpty() && !wasRenamed());
    }

    private boolean wasRenamed() {
        VolumeId id = new VolumeId(backup.volumeId());
        return isSameCluster()
                && cluster.names(List.of(id)).values().stream()
                        .flatMap(name -> cluster.findVolume(name).stream())
                        .anyMatch(volume -> volume.id().equals(id));
    }

    private boolean isSameCluster() {
        return backup.cluster().equals(cluster.clusterId().toString());
    }

    private void warnOfDifferences(VolumeRow volume, String reason) {
        lacks(volume).labels(missingLabels(volume), reason);
        missingSchedules(volume).forEach(row -> lacks(volume).schedule(row.settings(), reason));
    }

    private Map<String, String> missingLabels(VolumeRow volume) {
        Map<String, String> labels = new TreeMap<>(Labels.ofUsers(saved.labels()));
        labels.keySet().removeAll(volume.labels().keySet());
        return labels;
    }

    /**
     * Returns the saved schedules that the volume neither has nor is about to get from a selector.
     */
    private List<AppliedSchedule> missingSchedules(VolumeRow volume) {
        if (saved.schedules().isEmpty()) {
            return List.of();
        }
        // A selector's schedule does not replace one that the original had in its place.
        Set<String> own =
                cluster.schedulesOf(volume.id()).stream()
                        .filter(row -> !row.derived())
                        .map(row -> row.settings().purpose())
                        .collect(Collectors.toSet());
        Map<String, String> labels = cluster.volume(volume.name(), volume.id()).volume().labels();
        Set<String> selected =
                cluster
                        .ask(new Query.ListSelectors(false), Answer.Selectors.class)
                        .selectors()
                        .stream()
                        .map(SelectorStatus::row)
                        .filter(row -> row.matches(labels))
                        .map(row -> row.settings().purpose())
                        .collect(Collectors.toSet());
        return saved.schedules().stream()
                .filter(row -> !own.contains(row.settings().purpose()))
                .filter(row -> !row.derived() || !selected.contains(row.settings().purpose()))
                .toList();
    }

    private void setLabels(VolumeRow volume) {
        Map<String, String> labels = missingLabels(volume);
        if (!labels.isEmpty()) {
            Command command = new Command.SetLabels(volume.name(), labels, Set.of());
            failure(() -> cluster.submit(command, Answer.Volume.class))
                    .ifPresent(reason -> lacks(volume).labels(labels, reason));
        }
    }

    private void setSchedules(VolumeRow volume) {
        for (AppliedSchedule schedule : missingSchedules(volume)) {
            obstacle(schedule)
                    .or(() -> failure(() -> set(volume.name(), schedule)))
                    .ifPresent(reason -> lacks(volume).schedule(schedule.settings(), reason));
        }
    }

    /** Returns why a schedule must not be set. */
    private Optional<String> obstacle(AppliedSchedule schedule) {
        if (options.caller() == RestoreOptions.Caller.CSI) {
            return Optional.of("it gets the schedules of its storage class");
        }
        if (schedule.derived()) {
            return Optional.of("it matches no such selector");
        }
        if (schedule.shared()) {
            return Optional.of("that also had other volumes, which must be named with it");
        }
        if (schedule.restricted() && options.caller() == RestoreOptions.Caller.TENANT) {
            return Optional.of("only an administrator may set it");
        }
        return schedule.settings().backup().flatMap(this::obstacle);
    }

    /**
     * The content of a store must not make the cluster send data to a place that the caller has not
     * named.
     */
    private Optional<String> obstacle(BackupTask task) {
        if (!task.store().equals(StoreLocation.of(store.location()))) {
            return Optional.of("that uses another store");
        }
        return isSameCluster()
                ? Optional.empty()
                : Optional.of(
                        "the backups are another cluster's, so the first one needs 'ashlar backup create'");
    }

    private void set(String volume, AppliedSchedule schedule) {
        ScheduleSettings settings = schedule.settings();
        new Schedules(cluster, settings.kind())
                .set(List.of(volume), settings, schedule.restricted(), warnings);
    }

    /**
     * Only one volume can have it, so a trial under another name must leave it to the real restore.
     */
    private void setIdentity(VolumeRow volume) {
        if (!volume.name().equals(saved.name())) {
            lacks(volume).identity("it has another name");
        } else if (saved.identity().isEmpty()) {
            lacks(volume).identity("the backup does not record it");
        } else {
            Consumer<String> warning = lacks(volume)::identity;
            failure(() ->
                            new DiskIdentities(cluster)
                                    .adopt(volume.id(), saved.identity().orElseThrow())
                                    .ifPresent(warning))
                    .ifPresent(warning);
        }
    }

    /**
     * Whether a saved value is set after the copy: a limit would slow that, and a cluster may lack
     * the others.
     */
    static boolean followsCopy(VolumeSetting setting) {
        return Set.of(VolumeSetting.IOPS, VolumeSetting.BANDWIDTH, VolumeSetting.BURST)
                        .contains(setting)
                || setting.storage() == VolumeSetting.Storage.TABLE;
    }

    private void setSettings(VolumeRow volume, boolean replacement) {
        VolumeSettings current = settingsOf(volume);
        VolumeSettings wanted =
                saved.settings()
                        .only(setting -> replacement || setting.isInheritedByCopies())
                        .only(setting -> !current.isSet(setting))
                        .with(options.settings())
                        .only(Inheritance::followsCopy)
                        .differingFrom(current);
        // A group of an earlier version accepts only the policy.
        for (VolumeSetting.Storage storage : VolumeSetting.Storage.values()) {
            VolumeSettings part = wanted.in(storage);
            if (!part.isEmpty()) {
                failure(() -> new VolumeSettingsChange(cluster, volume.name()).run(part))
                        .ifPresent(reason -> lacks(volume).settings(part, reason));
            }
        }
    }

    private VolumeSettings settingsOf(VolumeRow volume) {
        return VolumeSettings.of(volume, cluster.storedSettings(volume.id()));
    }

    private CopyWarnings lacks(VolumeRow volume) {
        return new CopyWarnings(volume.name(), backup.volume(), warnings);
    }

    /** Runs a step, and returns its error. */
    private static Optional<String> failure(Runnable step) {
        try {
            step.run();
            return Optional.empty();
        } catch (StorageException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
