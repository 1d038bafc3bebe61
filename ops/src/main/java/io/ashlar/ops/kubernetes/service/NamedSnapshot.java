package io.ashlar.ops.kubernetes.service;

import csi.v1.Csi.Snapshot;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotRow;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A snapshot with the name of its volume, which may have been deleted. */
public record NamedSnapshot(SnapshotRow row, String volume) {

    /** Finds a snapshot, whether it is taken or only planned. */
    public static Optional<NamedSnapshot> find(ClusterCalls cluster, SnapshotName name) {
        return of(cluster, name.volume())
                .filter(each -> each.row.name().equals(name.snapshot()))
                .findFirst();
    }

    /**
     * Finds a snapshot that is taken.
     *
     * @throws CallFailure {@code NOT_FOUND} if there is none
     */
    public static NamedSnapshot taken(ClusterCalls cluster, SnapshotName name) {
        return find(cluster, name)
                .filter(found -> found.row().taken())
                .orElseThrow(() ->
                        new CallFailure(Status.NOT_FOUND, "there is no snapshot '" + name + "'"));
    }

    /** Finds the snapshots of all volumes that have this name, planned ones included. */
    public static List<NamedSnapshot> named(ClusterCalls cluster, String name) {
        return cluster.snapshots().named(name).stream()
                .flatMap(row ->
                        cluster
                                .findView(new Query.ReadVolume(row.volume()))
                                .map(view -> new NamedSnapshot(row, view.volume().name()))
                                .stream())
                .toList();
    }

    /** Lists the snapshots of one volume, or of all if the name is empty. */
    public static List<NamedSnapshot> ofVolume(ClusterCalls cluster, String volume) {
        if (!volume.isEmpty()) {
            return of(cluster, volume).toList();
        }
        List<SnapshotRow> rows = cluster.snapshots().all();
        Map<VolumeId, String> names = cluster.volumePages().withRetained().all(false).names();
        return rows.stream()
                .flatMap(row ->
                        Optional.ofNullable(names.get(row.volume()))
                                .map(name -> new NamedSnapshot(row, name))
                                .stream())
                .toList();
    }

    private static Stream<NamedSnapshot> of(ClusterCalls cluster, String volume) {
        return cluster.findView(new Query.ShowVolume(volume, /* retained= */ true)).stream()
                .flatMap(view -> view.namedSnapshots().stream())
                .map(row -> new NamedSnapshot(row, volume));
    }

    public SnapshotName name() {
        return new SnapshotName(volume, row.name());
    }

    /** The CSI id. */
    public String id() {
        return name().toString();
    }

    public Snapshot message() {

        return Snapshot.newBuilder()
                .setSizeBytes(row.sizeBytes())
                .setSnapshotId(id())
                .setSourceVolumeId(volume)
                .setCreationTime(Responses.timestamp(row.atMillis()))
                .setReadyToUse(row.taken())
                .setGroupSnapshotId(Names.isOfGroup(row.name()) ? row.name() : "")
                .build();
    }
}
