package io.ashlar.ops.csi.message;

import java.util.List;

/** Requests and responses of the CSI SnapshotMetadata service. */
public final class SnapshotMetadataCalls {

    /** The {@code BlockMetadataType} of ranges that differ in size. */
    public static final int VARIABLE_LENGTH = 2;

    private SnapshotMetadataCalls() {}

    /** {@code GetMetadataAllocatedRequest}. */
    public record GetAllocated(
            @Field(1) String snapshot, @Field(2) long startingOffset, @Field(3) int maxResults) {}

    /** {@code GetMetadataDeltaRequest}. */
    public record GetDelta(
            @Field(1) String base,
            @Field(2) String target,
            @Field(3) long startingOffset,
            @Field(4) int maxResults) {}

    /** {@code GetMetadataAllocatedResponse} or {@code GetMetadataDeltaResponse}. */
    public record BlockRanges(
            @Field(1) int type, @Field(2) long capacityBytes, @Field(3) List<BlockRange> ranges) {}

    /** {@code BlockMetadata}: a range of bytes. */
    public record BlockRange(@Field(1) long offset, @Field(2) long length) {}
}
