package io.ashlar.ops.csi.message;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Requests and responses of the CSI Identity service. */
public final class IdentityCalls {

    private IdentityCalls() {}

    /** An empty request. */
    public record Nothing() {}

    /** {@code GetPluginInfoResponse}. */
    public record PluginInfo(
            @Field(1) String name,
            @Field(2) String version,
            @Field(3) Map<String, String> manifest) {}

    /** {@code GetPluginCapabilitiesResponse}. */
    public record PluginCapabilities(@Field(1) List<PluginCapability> capabilities) {}

    /** One plugin capability: a service or a kind of volume expansion. */
    public record PluginCapability(
            @Field(1) Optional<Service> service, @Field(2) Optional<Expansion> expansion) {}

    /**
     * A supported service: 1 for Controller, 2 for topology constraints, 3 for GroupController, 4
     * for SnapshotMetadata.
     */
    public record Service(@Field(1) int type) {}

    /** The supported volume expansion: 1 for online. */
    public record Expansion(@Field(1) int type) {}

    /** {@code ProbeResponse}. */
    public record Ready(@Field(1) Optional<Flag> ready) {}

    /** {@code google.protobuf.BoolValue}. */
    public record Flag(@Field(1) boolean value) {}
}
