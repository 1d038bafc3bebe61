package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SettingsRow;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the settings of volumes. That for compression is kept in a label. Servers cache the answers
 * until the count of changes differs.
 */
public final class SettingsRule {

    private static final String COUNT = "count";

    private SettingsRule() {}

    public static VolumeSettings of(TablesView tables, VolumeRow volume) {
        return VolumeSettings.of(volume, stored(tables, volume.id()));
    }

    /** Returns the values in a volume's {@link SettingsRow}. */
    public static Map<String, String> stored(TablesView tables, VolumeId volume) {
        return tables.table(Schema.VOLUME_SETTINGS)
                .get(volume)
                .map(SettingsRow::settings)
                .orElse(Map.of());
    }

    /** Records that an existing volume has changed a setting outside its policy. */
    public static void changed(Tables tables) {
        tables.put(Schema.COMPRESSION_CHANGES, COUNT, changes(tables) + 1);
    }

    private static long changes(TablesView tables) {
        return tables.table(Schema.COMPRESSION_CHANGES).get(COUNT).orElse(0L);
    }

    public static Answer answer(TablesView tables, Query.ShowCompression query) {
        return new Answer.CompressedVolumes(
                changes(tables),
                query.volumes().stream()
                        .filter(id -> tables.volumes().has(id, SettingsRule::compresses))
                        .toList(),
                query.volumes().stream()
                        .flatMap(id -> tables.table(Schema.VOLUME_SETTINGS).get(id).stream())
                        .toList());
    }

    public static boolean compresses(VolumeRow volume) {
        return VolumeCompression.of(volume.labels()) == VolumeCompression.ZSTD;
    }

    /**
     * Returns the labels to store. A volume has the label exactly if it has ever asked for
     * compression, and so may have compressed blocks.
     */
    public static Map<String, String> storedLabels(
            Map<String, String> before, Map<String, String> wanted) {
        Map<String, String> next = new TreeMap<>(wanted);
        if (before.containsKey(VolumeCompression.LABEL)) {
            next.putIfAbsent(VolumeCompression.LABEL, VolumeCompression.OFF.toString());
        } else {
            next.remove(VolumeCompression.LABEL, VolumeCompression.OFF.toString());
        }
        return next;
    }
}
