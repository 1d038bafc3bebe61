package io.ashlar.ops.tables;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.SettingsRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What an operator says about the settings of rebuilt volumes, because devices do not record them.
 *
 * @param blockSizes the block size in bytes, by volume name
 * @param settings other settings, by volume name
 * @param complete whether the operator confirms that everything else has its default
 */
public record RebuiltSettings(
        Map<String, Integer> blockSizes, Map<String, VolumeSettings> settings, boolean complete) {

    /** Copies the maps. */
    public RebuiltSettings {
        blockSizes = Map.copyOf(blockSizes);
        settings = Map.copyOf(settings);
    }

    /** Parses values by {@code VOLUME:SETTING}, with the option names of {@code volume set}. */
    public static Map<String, VolumeSettings> parse(Map<String, String> values) {
        Map<String, VolumeSettings> byName = new HashMap<>();
        values.forEach((key, value) -> {
            int colon = key.lastIndexOf(':');
            VolumeSetting setting =
                    Stream.of(VolumeSetting.values())
                            .filter(one ->
                                    colon > 0
                                            && one.option().equals("--" + key.substring(colon + 1)))
                            .findAny()
                            .orElseThrow(() ->
                                    new StorageException(
                                            ErrorCode.INVALID,
                                            "--set %s: give a volume and an option of 'ashlar volume set', such as db:min-copies=3"
                                                    .formatted(key)));
            byName.merge(
                    key.substring(0, colon),
                    VolumeSettings.NONE.with(setting, value),
                    VolumeSettings::with);
        });
        return byName;
    }

    /**
     * Returns the rows with these settings.
     *
     * @throws StorageException {@code INVALID} if a volume is missing or cannot have its settings
     */
    public List<TableRow> applyTo(List<TableRow> rows) {
        Set<String> missing = new TreeSet<>(blockSizes.keySet());
        missing.addAll(settings.keySet());
        List<TableRow> changed = new ArrayList<>();
        for (TableRow row : rows) {
            if (row instanceof TableRow.Volume(VolumeRow volume) && missing.remove(volume.name())) {
                VolumeSettings given = settings.getOrDefault(volume.name(), VolumeSettings.NONE);
                changed.add(new TableRow.Volume(applyTo(volume, given)));
                VolumeSettings stored = given.in(VolumeSetting.Storage.TABLE).only(given::isSet);
                if (!stored.isEmpty()) {
                    changed.add(
                            new TableRow.Settings(new SettingsRow(volume.id(), stored.toText())));
                }
            } else {
                changed.add(row);
            }
        }
        if (!missing.isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "--block-size or --set names no recovered volume: " + missing);
        }
        return changed;
    }

    private VolumeRow applyTo(VolumeRow volume, VolumeSettings given) {
        int bytes = blockSizes.getOrDefault(volume.name(), volume.blockBytes());
        if (!VolumeRow.isBlockSize(bytes) || volume.sizeBytes() % bytes != 0) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the block size of volume '%s' must be 512 or 4096, and divide its size of %s bytes"
                            .formatted(volume.name(), volume.sizeBytes()));
        }
        if (given.isSet(VolumeSetting.COMPRESSION) && volume.policy().key().isPresent()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "volume '%s' is encrypted, so it cannot be compressed"
                            .formatted(volume.name()));
        }
        return volume.withBlockBytes(bytes)
                .withPolicy(given.applyTo(volume.policy()))
                .withLabels(
                        given.has(VolumeSetting.COMPRESSION) ? given.toLabels() : volume.labels());
    }
}
