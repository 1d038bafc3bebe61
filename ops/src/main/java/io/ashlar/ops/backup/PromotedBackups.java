package io.ashlar.ops.backup;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.ClusterRecord;
import io.ashlar.ops.backup.store.ClusterRecords;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Lets promoted replicas continue the backups of their former primary, if that has a record in a
 * store that this cluster knows too. They get its backup schedules for that store.
 */
public record PromotedBackups(
        MetadataClient cluster,
        ClusterState state,
        BackupStoreAccess store,
        Backups backups,
        Consumer<String> warnings) {

    /** Returns what {@link #takeOver} depends on, apart from the store. */
    public static List<String> pending(ClusterState state) {
        return state.promotions().stream().map(ClusterState.Promotion::id).toList();
    }

    /** Handles each promotion once. */
    public void takeOver() {
        Map<String, Optional<ClusterRecords.Version>> records = new HashMap<>();
        for (ClusterState.Promotion promotion : state.promotions()) {
            records.computeIfAbsent(
                            promotion.from(), from -> backups.records(from).at(Optional.empty()))
                    .ifPresent(record ->
                            backups.takeovers()
                                    .once(
                                            state.id().toString(),
                                            "promotion-" + promotion.id(),
                                            () -> takeOver(promotion, record)));
        }
    }

    private boolean takeOver(ClusterState.Promotion promotion, ClusterRecords.Version record) {
        Map<String, Long> earlierIds = new HashMap<>();
        record.content()
                .volumes()
                .forEach(volume -> earlierIds.put(volume.identity(), volume.id()));
        Map<Long, VolumeRow> promoted = new HashMap<>();
        for (VolumeId volume : promotion.volumes()) {
            DiskIdentity disk = state.disk(volume);
            long earlier = earlierIds.getOrDefault(disk.toString(), 0L);
            backups.takeovers()
                    .takeOver(
                            state.id().toString(),
                            volume,
                            promotion.from(),
                            earlier,
                            disk,
                            promotion.contentMillis(),
                            state.atMillis());
            state.volume(volume).ifPresent(row -> promoted.put(earlier, row));
        }
        RestoredSchedules schedules =
                new RestoredSchedules(cluster, record.store(), store, warnings);
        for (ClusterRecord.Schedule schedule : record.content().schedules()) {
            List<VolumeRow> volumes =
                    schedule.volumes().stream()
                            .flatMap(id -> Stream.ofNullable(promoted.get(id)))
                            .toList();
            if (!volumes.isEmpty() && schedule.settings().store().equals(record.store())) {
                schedules.set(volumes, schedule.settings());
            }
        }
        return true;
    }
}
