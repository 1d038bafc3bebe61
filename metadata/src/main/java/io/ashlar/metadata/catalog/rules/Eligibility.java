package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides where a volume's policy allows its mirrors to be: its device class, and strict zones. */
public final class Eligibility {

    private Eligibility() {}

    static boolean matches(Optional<DeviceClass> required, DeviceRow device) {
        return required.isEmpty() || required.equals(device.deviceClass());
    }

    /**
     * Whether the policy allows a mirror on a device.
     *
     * @param zone the zone of the device's server
     * @param otherZones the zones of the extent's other mirrors
     */
    public static boolean allows(
            VolumePolicy policy, DeviceRow device, String zone, Set<String> otherZones) {
        return policy.allowsClassOf(device) && !(policy.strictZones() && otherZones.contains(zone));
    }

    /**
     * Returns those of an extent's mirrors that the policy allows to stay. Of mirrors that share a
     * zone despite strict zones, the first in the list stays.
     */
    public static List<MirrorId> compliant(
            TablesView tables, VolumePolicy policy, List<MirrorId> mirrors) {
        List<MirrorId> compliant = new ArrayList<>();
        Set<String> zones = new HashSet<>();
        for (MirrorId mirror : mirrors) {
            LocationRow at = tables.locations().require(mirror);
            String zone = tables.servers().require(at.server()).zone();
            if (allows(policy, tables.devices().require(at.device()), zone, zones)) {
                compliant.add(mirror);
                zones.add(zone);
            }
        }
        return compliant;
    }
}
