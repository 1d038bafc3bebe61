package io.ashlar.ops.volume.cli;

import io.ashlar.common.config.ByteSize;

/** A volume that {@code ashlar dev} creates if it does not exist, given as {@code NAME:SIZE}. */
public record VolumeSpec(String name, ByteSize size) {

    /**
     * Parses {@code NAME:SIZE}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static VolumeSpec parse(String text) {
        int colon = text.indexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not NAME:SIZE, for example demo:2GiB");
        }
        return new VolumeSpec(text.substring(0, colon), ByteSize.parse(text.substring(colon + 1)));
    }
}
