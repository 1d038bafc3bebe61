package io.ashlar.ops.csi.message;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Requests and responses of the identity and replication services of csi-addons. Older callers name
 * the volume in field 1.
 */
public final class ReplicationCalls {
    private ReplicationCalls() {}

    /** GetCapabilitiesResponse. */
    public record AddonCapabilities(@Field(1) List<AddonCapability> capabilities) {}

    /** Type 1 is the controller service, or volume replication. */
    public record AddonCapability(
            @Field(1) Optional<IdentityCalls.Service> service,
            @Field(4) Optional<IdentityCalls.Service> replication) {}

    /** ReplicationSource. */
    public record Source(@Field(1) Optional<Volume.OfVolume> volume) {}

    /** The request to enable or disable replication. */
    public record Switch(
            @Field(1) String id,
            @Field(2) Map<String, String> parameters,
            @Field(5) Optional<Source> source) {}

    /** The request to promote, demote or resync. */
    public record Change(
            @Field(1) String id,
            @Field(2) boolean force,
            @Field(3) Map<String, String> parameters,
            @Field(6) Optional<Source> source) {}

    /** ResyncVolumeResponse. */
    public record Resynced(@Field(1) boolean ready) {}

    /** GetVolumeReplicationInfoRequest. */
    public record InfoRequest(@Field(1) String id, @Field(4) Optional<Source> source) {}

    /**
     * GetVolumeReplicationInfoResponse. The status is 1 for healthy, 2 for degraded, and 3 for an
     * error.
     */
    public record Info(
            @Field(1) Optional<Snapshot.Time> synced,
            @Field(2) Optional<Snapshot.Time> duration,
            @Field(3) long bytes,
            @Field(4) int status,
            @Field(5) String message) {}
}
