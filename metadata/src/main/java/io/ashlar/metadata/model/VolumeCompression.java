package io.ashlar.metadata.model;

import io.ashlar.common.error.StorageException;
import java.util.Locale;
import java.util.Map;

/**
 * Whether devices compress a volume's blocks. The setting is a label, so exports, backups and ETags
 * include it.
 */
public enum VolumeCompression {
    /** New blocks stay plain. Those that were compressed stay so until they are overwritten. */
    OFF,
    /** Blocks are compressed in the background. */
    ZSTD;

    /** The key of the label. */
    public static final String LABEL = SystemLabel.COMPRESSION.key();

    /** Returns the setting in these labels. */
    public static VolumeCompression of(Map<String, String> labels) {
        return ZSTD.toString().equals(labels.get(LABEL)) ? ZSTD : OFF;
    }

    /** Parses a setting in any letter case, or throws {@code INVALID}. */
    public static VolumeCompression parse(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "zstd", "on", "true" -> ZSTD;
            case "off", "none", "false" -> OFF;
            default ->
                    throw StorageException.invalid(
                            "compression must be zstd or off, not '%s'"
                                    .formatted(Utf8.oneLine(text, 40)));
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
