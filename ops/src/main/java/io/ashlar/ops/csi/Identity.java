package io.ashlar.ops.csi;

import io.ashlar.common.config.Version;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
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
final class Identity {

    /** The name under which Kubernetes knows the driver. */
    static final String DRIVER = "csi.ashlar.io";

    private static final int CONTROLLER = 1;
    private static final int TOPOLOGY = 2;
    private static final int ONLINE = 1;

    private final Cluster cluster;
    private final boolean controller;
    private final Zones zones;

    Identity(Cluster cluster, boolean controller, Zones zones) {
        this.zones = zones;
        this.cluster = cluster;
        this.controller = controller;
    }

    void addTo(Methods methods) {
        methods.add("Identity/GetPluginInfo", Nothing.class, _ -> info());
        methods.add("Identity/GetPluginCapabilities", Nothing.class, _ -> capabilities());
        methods.add("Identity/Probe", Nothing.class, _ -> ready());
    }

    private static PluginInfo info() {
        return new PluginInfo(DRIVER, Version.CURRENT, Map.of());
    }

    private PluginCapabilities capabilities() {
        List<PluginCapability> all = new ArrayList<>();
        if (controller) {
            all.add(service(CONTROLLER));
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
     * Reports "not ready" rather than an error while the metadata group is unreachable, because
     * restarting the driver would not help.
     */
    private Ready ready() {
        return new Ready(Optional.of(new Flag(answers())));
    }

    private boolean answers() {
        try {
            cluster.ask(new Query.ShowStatus(), Answer.Status.class);
            return true;
        } catch (StorageException e) {
            return false;
        }
    }
}
