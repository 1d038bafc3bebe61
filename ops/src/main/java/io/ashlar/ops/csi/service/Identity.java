package io.ashlar.ops.csi.service;

import io.ashlar.common.config.Version;
import io.ashlar.ops.csi.message.IdentityCalls.Expansion;
import io.ashlar.ops.csi.message.IdentityCalls.Flag;
import io.ashlar.ops.csi.message.IdentityCalls.Nothing;
import io.ashlar.ops.csi.message.IdentityCalls.PluginCapabilities;
import io.ashlar.ops.csi.message.IdentityCalls.PluginCapability;
import io.ashlar.ops.csi.message.IdentityCalls.PluginInfo;
import io.ashlar.ops.csi.message.IdentityCalls.Ready;
import io.ashlar.ops.csi.message.IdentityCalls.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The CSI Identity service: the driver's name, capabilities and readiness. */
public final class Identity {

    /** The name under which Kubernetes knows the driver. */
    public static final String DRIVER = "csi.ashlar.io";

    private static final int CONTROLLER = 1;
    private static final int TOPOLOGY = 2;
    private static final int GROUP_CONTROLLER = 3;
    private static final int SNAPSHOT_METADATA = 4;
    private static final int ONLINE = 1;

    private final boolean controller;
    private final Zones zones;

    public Identity(boolean controller, Zones zones) {
        this.controller = controller;
        this.zones = zones;
    }

    public void addTo(Methods methods) {
        methods.add("Identity/GetPluginInfo", Nothing.class, _ -> info());
        methods.add("Identity/GetPluginCapabilities", Nothing.class, _ -> capabilities());
        methods.add("Identity/Probe", Nothing.class, _ -> ready());
        methods.add("identity.Identity/GetIdentity", Nothing.class, _ -> info());
        methods.add("identity.Identity/Probe", Nothing.class, _ -> ready());
    }

    private static PluginInfo info() {
        return new PluginInfo(DRIVER, Version.CURRENT, Map.of());
    }

    private PluginCapabilities capabilities() {
        List<PluginCapability> all = new ArrayList<>();
        if (controller) {
            all.add(service(CONTROLLER));
            all.add(service(GROUP_CONTROLLER));
            all.add(service(SNAPSHOT_METADATA));
        }
        if (zones.enabled()) {
            all.add(service(TOPOLOGY));
        }
        all.add(new PluginCapability(Optional.empty(), Optional.of(new Expansion(ONLINE))));
        return new PluginCapabilities(all);
    }

    private static PluginCapability service(int type) {
        return new PluginCapability(Optional.of(new Service(type)), Optional.empty());
    }

    /**
     * Reports "ready" even while the metadata group is unreachable. The sidecars send no calls
     * until then, so a claim would wait without an event that names the cause.
     */
    private static Ready ready() {
        return new Ready(Optional.of(new Flag(true)));
    }
}
