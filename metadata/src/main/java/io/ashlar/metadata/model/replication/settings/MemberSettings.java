package io.ashlar.metadata.model.replication.settings;

import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import java.util.HashMap;
import java.util.Map;

/**
 * What a replica needs, besides the data, to replace a volume. It is sent between clusters.
 *
 * @param identity the text of its {@code DiskIdentity}
 * @param settings the values by the key of their {@code VolumeSetting}
 * @param labels those of its users, and that of {@link MissingData}
 * @param backedUp whether it has a backup schedule
 */
public record MemberSettings(
        String name,
        boolean reservesNames,
        String identity,
        Map<String, String> settings,
        Map<String, String> labels,
        boolean backedUp) {

    /** Omits the labels that record the state of one cluster. */
    public MemberSettings {
        Map<String, String> kept = new HashMap<>(labels);
        kept.keySet()
                .removeIf(key -> key.startsWith("ashlar.io/") && !key.equals(MissingData.LABEL));

        labels = Labels.sorted(kept);
    }

    MemberSettings withoutMissingData() {
        return new MemberSettings(
                name, reservesNames, identity, settings, MissingData.labels(labels, ""), backedUp);
    }

    public static MemberSettings of(
            VolumeRow volume, DiskIdentity identity, boolean backedUp, VolumeSettings settings) {
        return new MemberSettings(
                volume.name(),
                !volume.formerNames().isEmpty(),
                identity.toString(),
                settings.toSaved(),
                volume.labels(),
                backedUp);
    }
}
