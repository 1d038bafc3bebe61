package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeRow;
import java.util.Map;
import java.util.TreeMap;

/** Keeps the setting for compression in its label. */
public final class CompressionRule {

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
}
