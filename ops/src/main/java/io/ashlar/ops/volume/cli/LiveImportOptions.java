package io.ashlar.ops.volume.cli;

import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.LiveImport;
import io.ashlar.ops.volume.VolumeCreation;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code volume import} that describe the new volume of a live import. */
final class LiveImportOptions {

    private static final Set<String> FOR_IMAGES = Set.of("--force", "--no-snapshot");

    @Option(
            names = "--live",
            description =
                    "Creates the volume, which reads from the NBD export until it has copied it. The export is only read, and must not change.")
    private boolean live;

    @Option(
            names = "--block-size",
            paramLabel = "BYTES",
            description =
                    "With --live: the logical block size that NVMe hosts see, 512 or 4096 (default: 512).")
    private Optional<Integer> blockBytes = Optional.empty();

    @Option(
            names = "--master-key",
            paramLabel = "FILE",
            description = "With --live: encrypts the volume, as 'volume create' does.")
    private Optional<Path> masterKey = Optional.empty();

    @Mixin private SettingOptions settings = new SettingOptions();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /**
     * Returns the volume to create, or empty without {@code --live}. Refuses the other kind's
     * options.
     */
    Optional<LiveImport.Target> target(String name, Optional<String> format) {
        if (!live) {
            if (blockBytes.isPresent() || masterKey.isPresent() || !settings.given().isEmpty()) {
                throw usage("the settings of a new volume need --live");
            }
            return Optional.empty();
        }
        for (OptionSpec option : command.commandLine().getParseResult().matchedOptions()) {
            if (FOR_IMAGES.contains(option.longestName())) {
                throw usage("--live cannot be combined with " + option.longestName());
            }
        }
        if (!format.orElse("raw").equals("raw")) {
            throw usage(
                    "--live cannot be combined with --format "
                            + format.get()
                            + ": give that to qemu-nbd");
        }
        return Optional.of(
                new LiveImport.Target(
                        name,
                        settings.given(),
                        VolumeCreation.newKey(masterKey),
                        blockBytes.orElse(VolumeRow.DEFAULT_BLOCK_BYTES),
                        Map.of(),
                        format.isPresent()));
    }

    private ParameterException usage(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
