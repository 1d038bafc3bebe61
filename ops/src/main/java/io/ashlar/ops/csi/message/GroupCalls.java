package io.ashlar.ops.csi.message;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Requests and responses of the CSI GroupController service. */
public final class GroupCalls {

    private GroupCalls() {}

    /** {@code CreateVolumeGroupSnapshotRequest}. */
    public record CreateGroup(
            @Field(1) String name,
            @Field(2) List<String> volumes,
            @Field(4) Map<String, String> parameters) {}

    /** {@code DeleteVolumeGroupSnapshotRequest} or {@code GetVolumeGroupSnapshotRequest}. */
    public record OneGroup(@Field(1) String id, @Field(2) List<String> snapshots) {}

    /** {@code CreateVolumeGroupSnapshotResponse} or {@code GetVolumeGroupSnapshotResponse}. */
    public record GroupResponse(@Field(1) Optional<Group> group) {}

    /** {@code VolumeGroupSnapshot}. */
    public record Group(
            @Field(1) String id,
            @Field(2) List<Snapshot> snapshots,
            @Field(3) Optional<Snapshot.Time> created,
            @Field(4) boolean ready) {}
}
