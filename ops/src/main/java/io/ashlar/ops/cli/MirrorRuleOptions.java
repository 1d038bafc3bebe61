package io.ashlar.ops.cli;

import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options for a volume's minimum number of copies, device class and zone rule. */
final class MirrorRuleOptions {

    @Option(
            names = "--min-copies",
            paramLabel = "N",
            description =
                    "Writes wait while fewer than this many mirrors are in sync (default: 1 for a new volume; a clone inherits it).")
    private Optional<Integer> minCopies = Optional.empty();

    @Option(
            names = "--device-class",
            paramLabel = "CLASS",
            description =
                    "Stores the mirrors only on devices of this class, such as nvme or hdd (default: any for a new volume; a clone inherits it).")
    private Optional<String> deviceClass = Optional.empty();

    @Option(
            names = "--strict-zones",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Never places two mirrors of an extent in the same zone (default: false for a new volume; a clone inherits it).")
    private Optional<Boolean> strictZones = Optional.empty();

    /** Returns {@code policy} with the given options applied. */
    VolumePolicy of(VolumePolicy policy) {
        return of(policy, policy);
    }

    /**
     * Returns {@code policy} with the given options, and with the other rules of {@code defaults}.
     */
    VolumePolicy of(VolumePolicy policy, VolumePolicy defaults) {
        return PolicyOptions.checked(() ->
                policy.withMinCopies(minCopies.orElse(defaults.minCopies()))
                        .withDeviceClass(
                                deviceClass
                                        .map(DeviceClass::parseRequirement)
                                        .orElse(defaults.deviceClass()))
                        .withStrictZones(strictZones.orElse(defaults.strictZones())));
    }
}
