package io.ashlar.ops.csi;

import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Status;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.csi.message.ControllerCalls;
import io.ashlar.ops.csi.message.ControllerCalls.CreateSnapshot;
import io.ashlar.ops.csi.message.ControllerCalls.Done;
import io.ashlar.ops.csi.message.ControllerCalls.ListSnapshots;
import io.ashlar.ops.csi.message.ControllerCalls.Taken;
import io.ashlar.ops.csi.message.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The Controller calls that create, list and delete snapshots. */
final class Snapshots {

    private static final int MAX_ID_LENGTH = 128;

    private final Cluster cluster;
    private final OperationLocks locks;

    Snapshots(Cluster cluster, OperationLocks locks) {
        this.cluster = cluster;
        this.locks = locks;
    }

    void addTo(Methods methods) {
        methods.add("Controller/CreateSnapshot", CreateSnapshot.class, this::create);
        methods.add(
                "Controller/DeleteSnapshot", ControllerCalls.DeleteSnapshot.class, this::delete);
        methods.add("Controller/ListSnapshots", ListSnapshots.class, this::list);
    }

    private Taken create(CreateSnapshot wanted) {
        String volume = Requests.required(wanted.volume(), "source_volume_id");
        SnapshotName name =
                new SnapshotName(volume, Names.of(Requests.required(wanted.name(), "name")));
        Requests.known(wanted.parameters().keySet(), Set.of());
        return locks.run(
                "@" + name.snapshot(),
                () -> {
                    if (find(name).isEmpty()) {
                        cluster.take(name);
                    }
                    return new Taken(find(name));
                });
    }

    /** Finds a snapshot. Fails if another volume has a snapshot with this name. */
    private Optional<Snapshot> find(SnapshotName name) {
        List<Snapshot> named =
                known(cluster.snapshots().named(name.snapshot())).stream()
                        .map(Known::message)
                        .toList();
        Optional<Snapshot> own =
                named.stream().filter(s -> s.volume().equals(name.volume())).findFirst();
        if (own.isEmpty() && !named.isEmpty()) {
            throw new CallFailure(
                    Status.ALREADY_EXISTS,
                    "snapshot '%s' already exists for volume '%s'"
                            .formatted(name.snapshot(), named.getFirst().volume()));
        }
        return own;
    }

    private record Known(SnapshotRow row, String volume) {

        String id() {
            return new SnapshotName(volume, row.name()).toString();
        }

        Snapshot message() {
            return new Snapshot(
                    row.sizeBytes(),
                    id(),
                    volume,
                    Optional.of(
                            new Snapshot.Time(
                                    Math.floorDiv(row.atMillis(), 1000),
                                    (int) Math.floorMod(row.atMillis(), 1000L) * 1_000_000)),
                    row.taken());
        }
    }

    /** The completed snapshots of existing volumes whose ids fit CSI's length limit. */
    private List<Known> known(List<SnapshotRow> rows) {
        if (rows.isEmpty()) {
            return List.of();
        }
        Map<VolumeId, String> names = cluster.volumes().all(false).names();
        return rows.stream()
                .filter(row -> row.taken() && !row.deleted())
                .flatMap(row ->
                        Optional.ofNullable(names.get(row.volume()))
                                .map(volume -> new Known(row, volume))
                                .stream())
                .filter(known -> known.id().length() <= MAX_ID_LENGTH)
                .toList();
    }

    private Done delete(ControllerCalls.DeleteSnapshot which) {
        String id = Requests.required(which.snapshot(), "snapshot_id");
        SnapshotName.of(id).ifPresent(cluster::delete);
        return new Done();
    }

    private ControllerCalls.Snapshots list(ListSnapshots request) {
        List<Known> wanted =
                known(cluster.snapshots().all()).stream()
                        .filter(known -> fits(request.snapshot(), known.id()))
                        .filter(known -> fits(request.volume(), known.volume()))
                        .toList();
        Page<Known> page =
                Page.of(wanted, known -> known.row().id().value(), request.most(), request.from());
        return new ControllerCalls.Snapshots(
                page.rows().stream().map(known -> new Taken(Optional.of(known.message()))).toList(),
                page.next());
    }

    private static boolean fits(String wanted, String value) {
        return wanted.isEmpty() || wanted.equals(value);
    }
}
