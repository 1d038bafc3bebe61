package io.ashlar.ops.csi.message;

import java.util.Optional;

/** The CSI {@code Snapshot} message. */
public record Snapshot(
        @Field(1) long sizeBytes,
        @Field(2) String id,
        @Field(3) String volume,
        @Field(4) Optional<Time> created,
        @Field(5) boolean ready,
        @Field(6) String group) {

    /** Creates a snapshot that is not part of a group. */
    public Snapshot(
            long sizeBytes, String id, String volume, Optional<Time> created, boolean ready) {
        this(sizeBytes, id, volume, created, ready, "");
    }

    /** {@code google.protobuf.Timestamp}. */
    public record Time(@Field(1) long seconds, @Field(2) int nanos) {}
}
