package io.ashlar.ops.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.action.Arguments;
import io.ashlar.ops.action.volume.PolicyChange;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for a volume's mirror counts, placement rules and I/O limits. */
final class PolicyOptions {

    @Option(
            names = "--mirrors",
            paramLabel = "N",
            description =
                    "The number of copies, each on a different server (default: 3 for a"
                            + " new volume).")
    private Optional<Integer> mirrors = Optional.empty();

    @Option(
            names = "--min-in-sync",
            paramLabel = "N",
            description =
                    "A slow mirror is not dropped if that would leave fewer than this many in-sync mirrors (default: 1 for a new volume).")
    private Optional<Integer> minInSync = Optional.empty();

    @Mixin private MirrorRuleOptions rules = new MirrorRuleOptions();

    @Option(
            names = "--iops",
            paramLabel = "N",
            description =
                    "The limit on requests per second for all clients together. At "
                            + "least 100, or 0 for no limit (default: 0 for a new volume).")
    private Optional<Long> iops = Optional.empty();

    @Option(
            names = "--bandwidth",
            paramLabel = "SIZE",
            description =
                    "The limit on bytes per second for all clients together. At least "
                            + "8MiB, or 0 for no limit (default: 0 for a new volume).")
    private Optional<ByteSize> bandwidth = Optional.empty();

    @Option(
            names = "--burst",
            paramLabel = "DURATION",
            description =
                    "Seconds of unused allowance that the volume may spend in a burst "
                            + "(default: 0 for a new volume).")
    private Optional<Duration> burst = Optional.empty();

    /** Returns {@code current} with the given options applied. */
    VolumePolicy of(VolumePolicy current) {
        return new PolicyChange(
                        mirrors,
                        minInSync,
                        rules.minCopies,
                        rules.deviceClass,
                        rules.strictZones,
                        iops,
                        bandwidth.map(ByteSize::bytes),
                        burst.map(Duration::toSeconds))
                .applyTo(current);
    }

    /** Returns {@code from} with {@code count} mirrors, and lower minimums if necessary. */
    static VolumePolicy mirrors(int count, VolumePolicy from) {
        return Arguments.checked(() -> from.withMirrors(count));
    }
}
