package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tells servers which volumes to compress. They cache the answers until the count of changes
 * differs.
 */
public final class CompressionRule {
    private static final String COUNT = "count";

    private CompressionRule() {}

    public static boolean compresses(VolumeRow volume) {
        return VolumeCompression.of(volume.labels()) == VolumeCompression.ZSTD;
    }

    /**
     * Returns the labels to store. A volume has the label exactly if it has ever asked for
     * compression, and so may have compressed blocks.
     */
    public static Map<String, String> stored(
            Map<String, String> before, Map<String, String> wanted) {
        Map<String, String> next = new TreeMap<>(wanted);
        if (before.containsKey(VolumeCompression.LABEL)) {
            next.putIfAbsent(VolumeCompression.LABEL, VolumeCompression.OFF.toString());
        } else {
            next.remove(VolumeCompression.LABEL, VolumeCompression.OFF.toString());
        }
        return next;
    }

    /** Records that the setting of an existing volume has changed. */
    public static void changed(Tables tables) {
        tables.table(Schema.COMPRESSION_CHANGES).put(COUNT, changes(tables) + 1);
    }

    private static long changes(TablesView tables) {
        return tables.table(Schema.COMPRESSION_CHANGES).get(COUNT).orElse(0L);
    }

    public static Answer answer(TablesView tables, Query.ShowCompression query) {
        return new Answer.CompressedVolumes(
                changes(tables),
                query.volumes().stream()
                        .filter(id ->
                                tables.volumes()
                                        .get(id)
                                        .filter(CompressionRule::compresses)
                                        .isPresent())
                        .toList());
    }
}
