package io.ashlar.ops.kubernetes.controller;

import csi.v1.Csi.CreateVolumeGroupSnapshotRequest;
import csi.v1.Csi.CreateVolumeGroupSnapshotResponse;
import csi.v1.Csi.DeleteVolumeGroupSnapshotRequest;
import csi.v1.Csi.GetVolumeGroupSnapshotRequest;
import csi.v1.Csi.GetVolumeGroupSnapshotResponse;
import csi.v1.Csi.GroupControllerGetCapabilitiesRequest;
import csi.v1.Csi.Snapshot;
import csi.v1.Csi.VolumeGroupSnapshot;
import io.ashlar.grpc.CallFailure;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.NamedSnapshot;
import io.ashlar.ops.kubernetes.service.Names;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.kubernetes.service.Requests;
import io.ashlar.ops.kubernetes.service.ServiceCapabilities;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The CSI GroupController service: snapshots of several volumes at one instant. All snapshots of a
 * group have the group's id as their name, so the driver stores nothing else about it.
 */
public record GroupSnapshots(ClusterCalls cluster, Snapshots snapshots, OperationLocks locks) {

    public void addTo(Methods methods) {
        methods.add(
                GroupControllerGetCapabilitiesRequest.parser(),
                _ -> ServiceCapabilities.ofGroupController());
        methods.add(CreateVolumeGroupSnapshotRequest.parser(), this::create);
        methods.add(GetVolumeGroupSnapshotRequest.parser(), this::get);
        methods.addAction(DeleteVolumeGroupSnapshotRequest.parser(), this::delete);
    }

    private CreateVolumeGroupSnapshotResponse create(CreateVolumeGroupSnapshotRequest wanted) {
        String id = Names.ofGroup(Requests.required(wanted.getName(), "name"));
        if (wanted.getSourceVolumeIdsList().isEmpty()
                || wanted.getSourceVolumeIdsList().contains("")) {
            throw Requests.invalid("'source_volume_ids' is missing or has an empty id");
        }
        Requests.known(wanted.getParametersMap().keySet(), Set.of());
        Set<String> volumes = new TreeSet<>(wanted.getSourceVolumeIdsList());
        List<NamedSnapshot> members = snapshots.takeOnce(id, volumes);
        return CreateVolumeGroupSnapshotResponse.newBuilder()
                .setGroupSnapshot(group(id, members))
                .build();
    }

    private GetVolumeGroupSnapshotResponse get(GetVolumeGroupSnapshotRequest which) {
        String id = which.getGroupSnapshotId();
        List<NamedSnapshot> members = members(id, which.getSnapshotIdsList());
        if (members.isEmpty()) {
            throw new CallFailure(Status.NOT_FOUND, "there is no group snapshot '" + id + "'");
        }
        if (!ids(members).containsAll(which.getSnapshotIdsList())) {
            throw mismatch(id, members);
        }
        return GetVolumeGroupSnapshotResponse.newBuilder()
                .setGroupSnapshot(group(id, members))
                .build();
    }

    /**
     * Deletes the snapshots one by one. The retry of an interrupted call deletes the remaining
     * ones.
     */
    private void delete(DeleteVolumeGroupSnapshotRequest which) {
        String id = which.getGroupSnapshotId();
        try (var _ = locks.lock("@" + id)) {
            members(id, which.getSnapshotIdsList())
                    .forEach(member -> cluster.delete(member.name()));
        }
    }

    /**
     * Finds the remaining snapshots of a group. The request must list them all, and none of another
     * group.
     */
    private List<NamedSnapshot> members(String id, List<String> listed) {
        Requests.required(id, "group_snapshot_id");
        List<NamedSnapshot> members =
                Names.isOfGroup(id) ? NamedSnapshot.named(cluster, id) : List.of();
        if (!members.isEmpty()
                && !(listed.containsAll(ids(members))
                        && listed.stream().allMatch(each -> each.endsWith("@" + id)))) {
            throw mismatch(id, members);
        }
        return members;
    }

    private static List<String> ids(List<NamedSnapshot> members) {
        return members.stream().map(NamedSnapshot::id).toList();
    }

    private static CallFailure mismatch(String id, List<NamedSnapshot> members) {
        return Requests.invalid(
                "'snapshot_ids' does not match group snapshot '%s', which has %s"
                        .formatted(id, String.join(", ", ids(members))));
    }

    private static VolumeGroupSnapshot group(String id, List<NamedSnapshot> members) {
        List<Snapshot> messages = members.stream().map(NamedSnapshot::message).toList();
        return VolumeGroupSnapshot.newBuilder()
                .setGroupSnapshotId(id)
                .addAllSnapshots(messages)
                .setCreationTime(messages.getFirst().getCreationTime())
                .setReadyToUse(messages.stream().allMatch(Snapshot::getReadyToUse))
                .build();
    }
}
