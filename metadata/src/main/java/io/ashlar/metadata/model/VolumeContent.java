package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.util.Map;

/**
 * Where a volume's data is.
 *
 * @param parent a clone's parent snapshot as VOLUME@NAME; otherwise empty
 * @param dataBytes the data that it stores itself, counted for one mirror; -1 while that is unknown
 * @param settings those of its {@link SettingsRow}
 */
public record VolumeContent(
        VolumeId id, String parent, long dataBytes, Map<String, String> settings) {}
