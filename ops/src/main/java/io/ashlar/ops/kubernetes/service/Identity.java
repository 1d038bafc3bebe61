package io.ashlar.ops.kubernetes.service;

import com.google.protobuf.BoolValue;
import csi.v1.Csi.GetPluginCapabilitiesRequest;
import csi.v1.Csi.GetPluginCapabilitiesResponse;
import csi.v1.Csi.GetPluginInfoRequest;
import csi.v1.Csi.GetPluginInfoResponse;
import csi.v1.Csi.PluginCapability.Service;
import csi.v1.Csi.PluginCapability.VolumeExpansion;
import csi.v1.Csi.ProbeRequest;
import csi.v1.Csi.ProbeResponse;
import identity.IdentityOuterClass;
import identity.IdentityOuterClass.GetIdentityRequest;
import identity.IdentityOuterClass.GetIdentityResponse;
import io.ashlar.common.config.Version;
import java.util.ArrayList;
import java.util.List;

/** The CSI Identity service: the driver's name, capabilities and readiness. */
public record Identity(boolean controller, Zones zones) {

    /** The name under which Kubernetes knows the driver. */
    public static final String DRIVER = "csi.ashlar.io";

    /**
     * The driver is ready even while the metadata group is unreachable. The sidecars send no calls
     * until then, so a claim would wait without an event that names the cause.
     */
    private static final BoolValue READY = BoolValue.of(true);

    public void addTo(Methods methods) {
        methods.add(
                GetPluginInfoRequest.parser(),
                _ ->
                        GetPluginInfoResponse.newBuilder()
                                .setName(DRIVER)
                                .setVendorVersion(Version.CURRENT)
                                .build());
        methods.add(GetPluginCapabilitiesRequest.parser(), _ -> capabilities());
        methods.add(ProbeRequest.parser(), _ -> ProbeResponse.newBuilder().setReady(READY).build());
        methods.add(
                GetIdentityRequest.parser(),
                _ ->
                        GetIdentityResponse.newBuilder()
                                .setName(DRIVER)
                                .setVendorVersion(Version.CURRENT)
                                .build());
        methods.add(
                IdentityOuterClass.ProbeRequest.parser(),
                _ -> IdentityOuterClass.ProbeResponse.newBuilder().setReady(READY).build());
    }

    private GetPluginCapabilitiesResponse capabilities() {
        List<Service.Type> services = new ArrayList<>();
        if (controller) {
            services.add(Service.Type.CONTROLLER_SERVICE);
            services.add(Service.Type.GROUP_CONTROLLER_SERVICE);
            services.add(Service.Type.SNAPSHOT_METADATA_SERVICE);
        }
        if (zones.enabled()) {
            services.add(Service.Type.VOLUME_ACCESSIBILITY_CONSTRAINTS);
        }
        var all = GetPluginCapabilitiesResponse.newBuilder();
        services.forEach(type -> all.addCapabilitiesBuilder().getServiceBuilder().setType(type));
        all.addCapabilitiesBuilder()
                .getVolumeExpansionBuilder()
                .setType(VolumeExpansion.Type.ONLINE);
        return all.build();
    }
}
