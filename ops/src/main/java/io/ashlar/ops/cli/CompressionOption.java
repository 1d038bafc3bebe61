package io.ashlar.ops.cli;

import io.ashlar.metadata.model.VolumeCompression;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option for a volume's compression. */
final class CompressionOption {
    @Option(
            names = "--compression",
            paramLabel = "zstd|off",
            description =
                    "Compresses the volume's blocks in the background. It cannot be combined with encryption (default: off for a new volume; a clone or a restored volume inherits it).")
    Optional<String> setting = Optional.empty();

    /** Returns the labels that give a new volume this setting. */
    Map<String, String> labels() {
        return VolumeCompression.addTo(Map.of(), setting);
    }
}
