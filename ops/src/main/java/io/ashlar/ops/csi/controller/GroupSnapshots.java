package io.ashlar.ops.csi.controller;

import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Status;
import io.ashlar.ops.action.snapshot.SnapshotCreation;
import io.ashlar.ops.csi.message.ControllerCalls.Done;
import io.ashlar.ops.csi.message.GroupCalls.CreateGroup;
import io.ashlar.ops.csi.message.GroupCalls.Group;
import io.ashlar.ops.csi.message.GroupCalls.GroupResponse;
import io.ashlar.ops.csi.message.GroupCalls.OneGroup;
import io.ashlar.ops.csi.message.IdentityCalls.Nothing;
import io.ashlar.ops.csi.message.Snapshot;
import io.ashlar.ops.csi.service.ClusterCalls;
import io.ashlar.ops.csi.service.Methods;
import io.ashlar.ops.csi.service.NamedSnapshot;
import io.ashlar.ops.csi.service.Names;
import io.ashlar.ops.csi.service.OperationLocks;
import io.ashlar.ops.csi.service.Requests;
import io.ashlar.ops.csi.service.ServiceCapabilities;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The CSI GroupController service: snapshots of several volumes at one instant. All snapshots of a
 * group have the group's id as their name, so the driver stores nothing else about it.
 */
public final class GroupSnapshots {

    private final ClusterCalls cluster;
    private final Snapshots snapshots;
    private final OperationLocks locks;

    public GroupSnapshots(ClusterCalls cluster, Snapshots snapshots, OperationLocks locks) {
        this.cluster = cluster;
        this.snapshots = snapshots;
        this.locks = locks;
    }

    public void addTo(Methods methods) {
        methods.add(
                "GroupController/GroupControllerGetCapabilities",
                Nothing.class,
                _ -> ServiceCapabilities.ofGroupController());
        methods.add("GroupController/CreateVolumeGroupSnapshot", CreateGroup.class, this::create);
        methods.add("GroupController/GetVolumeGroupSnapshot", OneGroup.class, this::get);
        methods.add("GroupController/DeleteVolumeGroupSnapshot", OneGroup.class, this::delete);
    }

    private GroupResponse create(CreateGroup wanted) {
        String id = Names.ofGroup(Requests.required(wanted.name(), "name"));
        if (wanted.volumes().isEmpty() || wanted.volumes().contains("")) {
            throw Requests.invalid("'source_volume_ids' is missing or has an empty id");
        }
        Requests.known(wanted.parameters().keySet(), Set.of());
        Set<String> volumes = new TreeSet<>(wanted.volumes());
        List<SnapshotName> names =
                volumes.stream().map(volume -> new SnapshotName(volume, id)).toList();
        return response(id, snapshots.takeOnce(id, volumes, () -> take(names)));
    }

    private void take(List<SnapshotName> names) {
        new SnapshotCreation(cluster.access(), Snapshots.TIMEOUT).run(names);
    }

    private GroupResponse get(OneGroup which) {
        List<NamedSnapshot> members = members(which);
        if (members.isEmpty()) {
            throw new CallFailure(
                    Status.NOT_FOUND, "there is no group snapshot '" + which.id() + "'");
        }
        if (!ids(members).containsAll(which.snapshots())) {
            throw mismatch(which, members);
        }
        return response(which.id(), members);
    }

    /**
     * Deletes the snapshots one by one. The retry of an interrupted call deletes the remaining
     * ones.
     */
    private Done delete(OneGroup which) {
        return locks.run(
                "@" + which.id(),
                () -> {
                    members(which).forEach(member -> cluster.delete(member.name()));
                    return new Done();
                });
    }

    /**
     * Finds the remaining snapshots of a group. The request must list them all, and none of another
     * group.
     */
    private List<NamedSnapshot> members(OneGroup which) {
        String id = Requests.required(which.id(), "group_snapshot_id");
        List<NamedSnapshot> members =
                Names.isOfGroup(id) ? NamedSnapshot.named(cluster, id) : List.of();
        if (!members.isEmpty()
                && !(which.snapshots().containsAll(ids(members))
                        && which.snapshots().stream().allMatch(each -> each.endsWith("@" + id)))) {
            throw mismatch(which, members);
        }
        return members;
    }

    private static List<String> ids(List<NamedSnapshot> members) {
        return members.stream().map(NamedSnapshot::id).toList();
    }

    private static CallFailure mismatch(OneGroup which, List<NamedSnapshot> members) {
        return Requests.invalid(
                "'snapshot_ids' does not match group snapshot '%s', which has %s"
                        .formatted(which.id(), String.join(", ", ids(members))));
    }

    private static GroupResponse response(String id, List<NamedSnapshot> members) {
        List<Snapshot> messages = members.stream().map(NamedSnapshot::message).toList();
        return new GroupResponse(
                Optional.of(
                        new Group(
                                id,
                                messages,
                                messages.getFirst().created(),
                                messages.stream().allMatch(Snapshot::ready))));
    }
}
