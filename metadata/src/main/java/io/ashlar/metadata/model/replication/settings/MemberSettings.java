package io.ashlar.metadata.model.replication.settings;

import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.util.HashMap;
import java.util.Map;

/**
 * What a replica needs, besides the data, to replace a volume. It is sent between clusters.
 *
 * @param identity the text of its {@code DiskIdentity}
 * @param deviceClass a name, or {@code any}
 * @param labels those of its users, and the setting for compression
 * @param backedUp whether it has a backup schedule
 */
public record MemberSettings(
        String name,
        boolean reservesNames,
        String identity,
        int mirrors,
        int minInSync,
        int minCopies,
        String deviceClass,
        boolean strictZones,
        long iops,
        long bytesPerSecond,
        long burstMillis,
        Map<String, String> labels,
        boolean backedUp,
        boolean deleteProtection) {

    /** Omits the labels that record the state of one cluster. */
    public MemberSettings {
        Map<String, String> kept = new HashMap<>(labels);
        kept.keySet().removeIf(key -> key.startsWith("ashlar.io/"));
        if (VolumeCompression.of(labels) != VolumeCompression.OFF) {
            kept.put(VolumeCompression.LABEL, VolumeCompression.of(labels).toString());
        }
        labels = Labels.sorted(kept);
    }

    public static MemberSettings of(
            VolumeRow volume, DiskIdentity identity, boolean backedUp, boolean deleteProtection) {
        VolumePolicy policy = volume.policy();
        return new MemberSettings(
                volume.name(),
                !volume.formerNames().isEmpty(),
                identity.toString(),
                policy.mirrors(),
                policy.minInSync(),
                policy.minCopies(),
                policy.deviceClass().map(DeviceClass::name).orElse(DeviceClass.ANY),
                policy.strictZones(),
                policy.limits().iops(),
                policy.limits().bytesPerSecond(),
                policy.limits().burst().toMillis(),
                volume.labels(),
                backedUp,
                deleteProtection);
    }
}
