package io.ashlar.ops.csi.message;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The CSI {@code Volume} message, with the related messages nested in it. */
public record Volume(
        @Field(1) long capacityBytes,
        @Field(2) String id,
        @Field(3) Map<String, String> context,
        @Field(4) Optional<Source> source,
        @Field(5) List<Topology> topology) {

    /** {@code CapacityRange}: the minimum and maximum size in bytes. */
    public record Range(@Field(1) long required, @Field(2) long limit) {}

    /** {@code VolumeContentSource}: the snapshot or volume to clone. */
    public record Source(
            @Field(1) Optional<OfSnapshot> snapshot, @Field(2) Optional<OfVolume> volume) {}

    /** A snapshot as the source of a clone. */
    public record OfSnapshot(@Field(1) String id) {}

    /** A volume as the source of a clone. */
    public record OfVolume(@Field(1) String id) {}

    /** {@code Topology}: the location of a node. */
    public record Topology(@Field(1) Map<String, String> segments) {}

    /** {@code TopologyRequirement}: the locations from which a volume must be accessible. */
    public record Wanted(@Field(1) List<Topology> requisite, @Field(2) List<Topology> preferred) {}

    /** {@code VolumeCondition}: whether the volume has a problem. */
    public record Condition(@Field(1) boolean abnormal, @Field(2) String message) {}

    /** {@code VolumeStatus}: the volume's condition. */
    public record Status(@Field(2) Optional<Condition> condition) {}
}
