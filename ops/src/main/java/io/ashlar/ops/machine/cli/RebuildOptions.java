package io.ashlar.ops.machine.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.tables.Rebuild;
import io.ashlar.ops.tables.Rebuild.Missing;
import io.ashlar.ops.tables.RebuiltSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Option;

/**
 * The options with which an operator answers the questions of {@code ashlar metadata rebuild}:
 * whether any devices are missing, which settings the volumes have, and whether to recover or leave
 * out each volume that may be incomplete.
 */
final class RebuildOptions {

    @Option(
            names = "--all-devices",
            description =
                    "Confirms that all devices of the cluster are described, so no "
                            + "other device can have newer writes.")
    private boolean allDevices;

    @Option(
            names = "--missing-devices",
            description =
                    "Confirms that some devices are permanently lost. Each volume must "
                            + "then be accepted or left out.")
    private boolean missingDevices;

    @Option(names = "--no-clones", description = "Confirms that no volume is a clone.")
    private boolean noClones;

    @Option(
            names = "--accept",
            split = ",",
            paramLabel = "VOLUME",
            description =
                    "The ids of volumes to recover from the described devices, even if their newest writes may be missing.")
    private Set<Long> accepted = Set.of();

    @Option(
            names = "--accept-all",
            description =
                    "Recovers every volume that the described devices hold, even if its newest writes may be missing.")
    private boolean acceptAll;

    @Option(
            names = "--leave-out",
            split = ",",
            paramLabel = "VOLUME",
            description = "The ids of volumes to leave out of the tables, which deletes them.")
    private Set<Long> leftOut = Set.of();

    @Option(
            names = "--block-size",
            split = ",",
            paramLabel = "NAME=BYTES",
            description =
                    "The block size of a volume or clone, such as db=4096. Devices do not record it.")
    private Map<String, Integer> blockSizes = new HashMap<>();

    @Option(
            names = "--set",
            split = ",",
            paramLabel = "NAME:SETTING=VALUE",
            description =
                    "A setting of a volume, named as in 'volume set', such as db:min-copies=3 or db:delete-protection=true. Devices do not record it.")
    private Map<String, String> settings = new HashMap<>();

    @Option(
            names = "--default-settings",
            description =
                    "Confirms that the volumes have 512-byte blocks and default settings, except as given with --block-size and --set.")
    private boolean defaultSettings;

    RebuiltSettings settings() {
        return new RebuiltSettings(blockSizes, RebuiltSettings.parse(settings), defaultSettings);
    }

    Rebuild.Answers answers() {
        if (allDevices && missingDevices) {
            throw new StorageException(
                    ErrorCode.INVALID, "--all-devices and --missing-devices cannot be combined");
        }
        return new Rebuild.Answers(
                accepted,
                acceptAll,
                leftOut,
                allDevices ? Missing.NONE : missingDevices ? Missing.SOME : Missing.UNKNOWN,
                noClones,
                System.getProperty("user.name", "unknown"),
                System.currentTimeMillis());
    }
}
