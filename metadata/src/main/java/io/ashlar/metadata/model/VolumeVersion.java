package io.ashlar.metadata.model;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.id.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The identity and settings of a volume, on which a change can be made conditional. Its data,
 * snapshots, publications and health are not part of it.
 */
public record VolumeVersion(
        VolumeId id, String name, long sizeBytes, VolumePolicy policy, Map<String, String> labels) {
    /** Copies and sorts the labels. */
    public VolumeVersion {
        labels = Labels.sorted(labels);
    }

    /** Omits the label of a rewrite, so that a conditional revert can be started again. */
    public static VolumeVersion of(VolumeRow row) {
        Map<String, String> labels = new TreeMap<>(row.labels());
        labels.remove(RewriteRow.LABEL);
        return new VolumeVersion(row.id(), row.name(), row.sizeBytes(), row.policy(), labels);
    }

    /** Returns the entity tag, without quotes. Every version must compute the same one. */
    public String tag() {
        StringBuilder text = new StringBuilder(name);
        for (Object setting :
                List.of(
                        sizeBytes,
                        policy.mirrors(),
                        policy.minInSync(),
                        // Release 0.3.0 has 1 for the default.
                        policy.allowsSingleCopy() ? "single" : Math.max(1, policy.givenMinCopies()),
                        policy.deviceClass().map(DeviceClass::name).orElse(""),
                        policy.strictZones(),
                        policy.limits().iops(),
                        policy.limits().bytesPerSecond(),
                        policy.limits().burst().toMillis())) {
            text.append('\n').append(setting);
        }
        labels.forEach((key, value) -> text.append('\n').append(key).append('=').append(value));
        return id.value() + "-" + Sha256.ofText(text.toString()).substring(0, 16);
    }
}
