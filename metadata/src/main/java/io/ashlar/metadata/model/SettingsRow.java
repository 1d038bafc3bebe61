package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.util.Map;

/** A volume's settings that are not in its own row, and differ from their defaults. */
public record SettingsRow(VolumeId volume, Map<String, String> settings) {

    /** Returns the feature level that a metadata peer needs to store these values. */
    public static int level(Map<String, String> settings) {
        return settings.keySet().stream()
                .flatMap(key -> VolumeSetting.withKey(key).stream())
                .mapToInt(setting -> setting.feature().peerLevel())
                .reduce(Feature.VOLUME_SETTINGS.peerLevel(), Math::max);
    }
}
