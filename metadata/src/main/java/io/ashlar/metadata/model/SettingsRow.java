package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.util.Map;

/** A volume's settings that are not in its own row, and differ from their defaults. */
public record SettingsRow(VolumeId volume, Map<String, String> settings) {}
