package io.ashlar.ops.backup;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.ClusterRecord;
import io.ashlar.ops.backup.store.SavedVolume;
import io.ashlar.ops.report.Count;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sets the schedules and selectors of another cluster's record. It changes none that exists, so it
 * can be repeated.
 *
 * @param recordedStore the location by which the record names {@code store}
 */
record RestoredSchedules(
        MetadataClient cluster,
        String recordedStore,
        BackupStoreAccess store,
        Consumer<String> warnings) {

    /**
     * Whether these settings send data to another store. The content of a store must not make the
     * cluster send data to a place that the operator has not named.
     */
    boolean usesOtherStore(SavedVolume.Schedule saved) {
        return !saved.store().isEmpty() && !saved.store().equals(recordedStore);
    }

    private ScheduleSettings settings(SavedVolume.Schedule saved) {
        return saved.toModel().settings().withBackup(task -> store.task(task.keep()));
    }

    /** Gives one schedule to those of these volumes that lack their own for that purpose. */
    void set(List<VolumeRow> volumes, SavedVolume.Schedule saved) {
        ScheduleSettings settings = settings(saved);
        List<String> lacking =
                volumes.stream()
                        .filter(volume ->
                                cluster.schedulesOf(volume.id()).stream()
                                        .filter(row -> saved.derived() || !row.derived())
                                        .noneMatch(row ->
                                                row.settings()
                                                        .purpose()
                                                        .equals(settings.purpose())))
                        .map(VolumeRow::name)
                        .toList();
        if (lacking.isEmpty()) {
            return;
        }
        new Schedules(cluster, settings.kind())
                .set(lacking, settings, saved.restricted() || saved.derived(), warnings);
        if (lacking.size() < volumes.size()) {
            warnings.accept(
                    "the %s of %s are no longer at one instant, because some of these volumes have another schedule"
                            .formatted(
                                    settings.purpose(),
                                    Count.names(
                                            volumes.stream().map(VolumeRow::name).toList(),
                                            "volume")));
        }
    }

    void set(ClusterRecord.Selector saved) {
        ScheduleSettings settings = settings(saved.settings());
        ScheduleSelectors selectors = new ScheduleSelectors(cluster, settings.kind());
        if (selectors.list().stream()
                .noneMatch(status -> status.row().isReplacedBy(saved.labels(), settings))) {
            selectors.set(saved.labels(), settings);
        }
        selectors.apply();
    }
}
