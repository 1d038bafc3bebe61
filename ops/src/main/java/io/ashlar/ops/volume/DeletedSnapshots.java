package io.ashlar.ops.volume;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.SnapshotPages;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.RecoverableVolume;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.Times;
import io.ashlar.ops.snapshot.DeletedSnapshotsReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the deleted snapshots and volumes that are still kept, by following each clone to its
 * ancestors.
 */
public final class DeletedSnapshots {

    private final MetadataClient metadata;
    private final Map<VolumeId, Optional<VolumeView>> parents = new HashMap<>();
    private final Map<SnapshotKey, List<String>> users = new TreeMap<>();
    private final Set<VolumeId> retained = new TreeSet<>();
    private final Map<VolumeId, RecoverableVolume> recoverable = new HashMap<>();

    private DeletedSnapshots(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /** Lists those of all volumes, or of the existing and deleted volumes with this name. */
    public static DeletedSnapshotsReport list(MetadataClient metadata, Optional<String> volume) {
        DeletedSnapshots found = new DeletedSnapshots(metadata);
        found.followClones();
        return new DeletedSnapshotsReport(
                found.users.keySet().stream()
                        .flatMap(key -> found.describeIfDeleted(key).stream())
                        .filter(row -> volume.map(row.volume()::equals).orElse(true))
                        .toList());
    }

    /**
     * Lists the deleted volumes that are kept: for the undelete period, for their own snapshots or
     * for clones of them.
     */
    public static DeletedVolumesReport volumes(MetadataClient metadata) {
        DeletedSnapshots found = new DeletedSnapshots(metadata);
        return new DeletedVolumesReport(
                found.findVolumes().stream()
                        .map(found::describe)
                        .sorted(Comparator.comparing(DeletedVolumesReport.Volume::name))
                        .toList());
    }

    /** Reads the volumes that {@link #volumes} lists. */
    static List<VolumeView> keptVolumes(MetadataClient metadata) {
        return new DeletedSnapshots(metadata).findVolumes();
    }

    private List<VolumeView> findVolumes() {
        followClones();
        Set<VolumeId> ids = new TreeSet<>(retained);
        users.keySet().forEach(key -> ids.add(key.volume()));
        return ids.stream()
                .flatMap(id -> parent(id).stream())
                .filter(view -> !view.volume().live())
                .toList();
    }

    private DeletedVolumesReport.Volume describe(VolumeView view) {
        VolumeRow row = view.volume();
        Optional<RecoverableVolume> kept = Optional.ofNullable(recoverable.get(row.id()));
        return new DeletedVolumesReport.Volume(
                row.name(),
                row.id().value(),
                row.sizeBytes(),
                row.policy().mirrors(),
                view.namedSnapshots().stream().map(SnapshotRow::name).toList(),
                view.snapshots().stream()
                        .flatMap(snapshot -> users.getOrDefault(snapshot.key(), List.of()).stream())
                        .toList(),
                VolumeReference.of(view),
                kept.map(each -> Times.utc(each.deletedMillis())),
                kept.map(each -> Times.utc(each.expiresMillis())));
    }

    private void followClones() {
        Map<VolumeId, String> names = new HashMap<>();
        VolumePages volumes = metadata.volumePages();
        for (VolumeRow row : volumes.withRetained().all(false).volumes()) {
            names.put(row.id(), row.name());
            if (row.deleted()) {
                retained.add(row.id());
            }
            row.origin().ifPresent(origin -> use(origin, row.name()));
        }
        for (RecoverableVolume each : new RecoverableVolumes(metadata).list("")) {
            recoverable.put(each.row().id(), each);
            retained.add(each.row().id());
            if (!names.containsKey(each.row().id())) {
                parent(each.row().id()).ifPresent(this::followRecoverable);
            }
        }
        SnapshotPages pages =
                new SnapshotPages(query -> metadata.ask(query, Answer.Snapshots.class));
        for (SnapshotRow row : pages.all()) {
            String volume = names.get(row.volume());
            if (volume != null) {
                row.origin().ifPresent(origin -> use(origin, volume + "@" + row.name()));
            }
        }
    }

    private void followRecoverable(VolumeView view) {
        String name = VolumeReference.of(view);
        view.volume().parent().ifPresent(origin -> use(origin, name));
        view.namedSnapshots()
                .forEach(row ->
                        row.origin().ifPresent(origin -> use(origin, name + "@" + row.name())));
    }

    private void use(Origin origin, String user) {
        List<String> known = users.computeIfAbsent(origin.key(), _ -> new ArrayList<>());
        known.add(user);
        if (known.size() == 1) {
            // A deleted parent is in no list, but may have a parent itself.
            deleted(origin.key())
                    .ifPresent(row ->
                            row.origin()
                                    .ifPresent(next ->
                                            use(
                                                    next,
                                                    volumeOf(origin.key()).name()
                                                            + "@"
                                                            + row.name()
                                                            + " (deleted)")));
        }
    }

    private Optional<SnapshotRow> deleted(SnapshotKey key) {
        return parent(key.volume()).stream()
                .flatMap(view -> view.snapshots().stream())
                .filter(row -> row.key().equals(key) && row.deleted())
                .findFirst();
    }

    private VolumeRow volumeOf(SnapshotKey key) {
        return parent(key.volume()).orElseThrow().volume();
    }

    /** Reads a volume once. It is absent if its last clone has just released it. */
    private Optional<VolumeView> parent(VolumeId id) {
        return parents.computeIfAbsent(id, _ -> metadata.findView(new Query.ReadVolume(id)));
    }

    private Optional<DeletedSnapshotsReport.Snapshot> describeIfDeleted(SnapshotKey key) {
        return deleted(key)
                .map(row ->
                        new DeletedSnapshotsReport.Snapshot(
                                volumeOf(key).name(),
                                row.name(),
                                row.id().value(),
                                row.sizeBytes(),
                                !volumeOf(key).live(),
                                users.getOrDefault(key, List.of())));
    }
}
