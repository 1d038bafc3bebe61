package io.ashlar.ops.cli;

import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.action.volume.PolicyChange;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options for a volume's minimum number of copies, device class and zone rule. */
final class MirrorRuleOptions {

    @Option(
            names = "--min-copies",
            paramLabel = "N",
            description =
                    "Writes wait while fewer than this many mirrors are in sync (default: 1 for a new volume; a clone or a restored volume inherits it).")
    Optional<Integer> minCopies = Optional.empty();

    @Option(
            names = "--device-class",
            paramLabel = "CLASS",
            description =
                    "Stores the mirrors only on devices of this class, such as nvme or hdd (default: any for a new volume; a clone or a restored volume inherits it).")
    Optional<String> deviceClass = Optional.empty();

    @Option(
            names = "--strict-zones",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Never places two mirrors of an extent in the same zone (default: false for a new volume; a clone or a restored volume inherits it).")
    Optional<Boolean> strictZones = Optional.empty();

    /** Returns {@code policy} with the given options applied. */
    VolumePolicy of(VolumePolicy policy) {
        return with(Optional.empty()).applyTo(policy);
    }

    /** Returns the given options, and a number of mirrors. */
    PolicyChange with(Optional<Integer> mirrors) {
        return new PolicyChange(
                mirrors,
                Optional.empty(),
                minCopies,
                deviceClass,
                strictZones,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
