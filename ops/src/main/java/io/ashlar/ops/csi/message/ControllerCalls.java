package io.ashlar.ops.csi.message;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Requests and responses of the CSI Controller service. The driver needs no secrets, so those
 * fields are omitted.
 */
public final class ControllerCalls {

    private ControllerCalls() {}

    /** An empty response. */
    public record Done() {}

    /** {@code ControllerServiceCapability} or {@code NodeServiceCapability}. */
    public record Ability(@Field(1) Optional<Type> rpc) {

        /** The capability with this number in the specification. */
        public static Ability of(int type) {
            return new Ability(Optional.of(new Type(type)));
        }
    }

    /** The number of a capability. */
    public record Type(@Field(1) int type) {}

    /** {@code ControllerGetCapabilitiesResponse} or {@code NodeGetCapabilitiesResponse}. */
    public record Abilities(@Field(1) List<Ability> abilities) {}

    /** {@code CreateVolumeRequest}. */
    public record CreateVolume(
            @Field(1) String name,
            @Field(2) Optional<Volume.Range> range,
            @Field(3) List<Capability> capabilities,
            @Field(4) Map<String, String> parameters,
            @Field(6) Optional<Volume.Source> source,
            @Field(7) Optional<Volume.Wanted> topology,
            @Field(8) Map<String, String> mutable) {}

    /** {@code CreateVolumeResponse}. */
    public record Created(@Field(1) Optional<Volume> volume) {}

    /** {@code DeleteVolumeRequest}, {@code ControllerGetVolumeRequest}. */
    public record OneVolume(@Field(1) String volume) {}

    /** {@code ControllerPublishVolumeRequest}. */
    public record Publish(
            @Field(1) String volume,
            @Field(2) String node,
            @Field(3) Optional<Capability> capability,
            @Field(4) boolean readOnly,
            @Field(6) Map<String, String> context) {}

    /** {@code ControllerPublishVolumeResponse}. */
    public record Published(@Field(1) Map<String, String> context) {}

    /** {@code ControllerUnpublishVolumeRequest}. */
    public record Unpublish(@Field(1) String volume, @Field(2) String node) {}

    /** {@code ValidateVolumeCapabilitiesRequest}. */
    public record Validate(
            @Field(1) String volume,
            @Field(2) Map<String, String> context,
            @Field(3) List<Capability> capabilities,
            @Field(4) Map<String, String> parameters,
            @Field(6) Map<String, String> mutable) {}

    /** {@code ValidateVolumeCapabilitiesResponse}. */
    public record Validated(@Field(1) Optional<Confirmed> confirmed, @Field(2) String message) {}

    /** The part of a validation request that the driver confirms. */
    public record Confirmed(
            @Field(1) Map<String, String> context,
            @Field(2) List<Capability> capabilities,
            @Field(3) Map<String, String> parameters,
            @Field(4) Map<String, String> mutable) {

        /** Confirms no mutable parameters. */
        public Confirmed(
                Map<String, String> context,
                List<Capability> capabilities,
                Map<String, String> parameters) {
            this(context, capabilities, parameters, Map.of());
        }
    }

    /** {@code ControllerModifyVolumeRequest}. */
    public record Modify(@Field(1) String volume, @Field(3) Map<String, String> mutable) {}

    /** {@code ListVolumesRequest}. */
    public record ListVolumes(@Field(1) int most, @Field(2) String from) {}

    /** {@code ListVolumesResponse}. */
    public record Volumes(@Field(1) List<Known> entries, @Field(2) String next) {}

    /** A volume and its status: a list entry, or {@code ControllerGetVolumeResponse}. */
    public record Known(
            @Field(1) Optional<Volume> volume, @Field(2) Optional<Volume.Status> status) {}

    /** {@code GetCapacityRequest}. */
    public record GetCapacity(
            @Field(1) List<Capability> capabilities,
            @Field(2) Map<String, String> parameters,
            @Field(3) Optional<Volume.Topology> topology) {}

    /** {@code GetCapacityResponse}. */
    public record Capacity(@Field(1) long available, @Field(2) Optional<Bytes> largest) {}

    /** {@code google.protobuf.Int64Value}. */
    public record Bytes(@Field(1) long value) {}

    /** {@code ControllerExpandVolumeRequest}. */
    public record Expand(
            @Field(1) String volume,
            @Field(2) Optional<Volume.Range> range,
            @Field(4) Optional<Capability> capability) {}

    /** {@code ControllerExpandVolumeResponse}. */
    public record Expanded(@Field(1) long capacityBytes, @Field(2) boolean nodeToo) {}

    /** {@code CreateSnapshotRequest}. */
    public record CreateSnapshot(
            @Field(1) String volume,
            @Field(2) String name,
            @Field(4) Map<String, String> parameters) {}

    /**
     * {@code CreateSnapshotResponse}, {@code GetSnapshotResponse}, or an entry of a snapshot list.
     */
    public record Taken(@Field(1) Optional<Snapshot> snapshot) {}

    /** {@code DeleteSnapshotRequest}. */
    public record DeleteSnapshot(@Field(1) String snapshot) {}

    /** {@code GetSnapshotRequest}. */
    public record GetSnapshot(@Field(1) String snapshot) {}

    /** {@code ListSnapshotsRequest}. */
    public record ListSnapshots(
            @Field(1) int most,
            @Field(2) String from,
            @Field(3) String volume,
            @Field(4) String snapshot) {}

    /** {@code ListSnapshotsResponse}. */
    public record Snapshots(@Field(1) List<Taken> entries, @Field(2) String next) {}
}
