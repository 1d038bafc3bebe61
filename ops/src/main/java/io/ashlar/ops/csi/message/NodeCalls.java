package io.ashlar.ops.csi.message;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Requests and responses of the CSI Node service. */
public final class NodeCalls {

    private NodeCalls() {}

    /** {@code NodeStageVolumeRequest}. */
    public record Stage(
            @Field(1) String volume,
            @Field(2) Map<String, String> published,
            @Field(3) String staging,
            @Field(4) Optional<Capability> capability,
            @Field(6) Map<String, String> context) {}

    /** {@code NodeUnstageVolumeRequest}, {@code NodeUnpublishVolumeRequest}. */
    public record Leave(@Field(1) String volume, @Field(2) String path) {}

    /** {@code NodePublishVolumeRequest}. */
    public record Publish(
            @Field(1) String volume,
            @Field(2) Map<String, String> published,
            @Field(3) String staging,
            @Field(4) String target,
            @Field(5) Optional<Capability> capability,
            @Field(6) boolean readOnly,
            @Field(8) Map<String, String> context) {}

    /** {@code NodeGetVolumeStatsRequest}. */
    public record Stats(@Field(1) String volume, @Field(2) String path, @Field(3) String staging) {}

    /** {@code NodeGetVolumeStatsResponse}. */
    public record Usages(
            @Field(1) List<Usage> usage, @Field(2) Optional<Volume.Condition> condition) {}

    /** {@code VolumeUsage}; the unit is 1 for bytes and 2 for inodes. */
    public record Usage(
            @Field(1) long available,
            @Field(2) long total,
            @Field(3) long used,
            @Field(4) int unit) {}

    /** {@code NodeExpandVolumeRequest}. */
    public record Expand(
            @Field(1) String volume,
            @Field(2) String path,
            @Field(3) Optional<Volume.Range> range,
            @Field(4) String staging,
            @Field(5) Optional<Capability> capability) {}

    /** {@code NodeExpandVolumeResponse}. */
    public record Expanded(@Field(1) long capacityBytes) {}

    /** {@code NodeGetInfoResponse}. */
    public record Info(
            @Field(1) String node,
            @Field(2) long mostVolumes,
            @Field(3) Optional<Volume.Topology> topology) {}
}
