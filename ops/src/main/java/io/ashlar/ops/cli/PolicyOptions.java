package io.ashlar.ops.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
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
            paramLabel = "SECONDS",
            description =
                    "Seconds of unused allowance that the volume may spend in a burst "
                            + "(default: 0 for a new volume).")
    private Optional<Long> burst = Optional.empty();

    /** Returns {@code current} with the given options applied. */
    VolumePolicy of(VolumePolicy current) {
        VolumeLimits limits = current.limits();
        VolumePolicy changed =
                checked(() ->
                        new VolumePolicy(
                                mirrors.orElse(current.mirrors()),
                                minInSync.orElse(current.minInSync()),
                                new VolumeLimits(
                                        iops.orElse(limits.iops()),
                                        bandwidth
                                                .map(ByteSize::bytes)
                                                .orElse(limits.bytesPerSecond()),
                                        burst.map(Duration::ofSeconds).orElse(limits.burst())),
                                current.key()));
        return rules.of(changed, current);
    }

    /** Returns the default policy with {@code count} mirrors. */
    static VolumePolicy mirrors(int count) {
        return checked(() -> new VolumePolicy(count, 1));
    }

    /** Returns {@code from} with {@code count} mirrors, and lower minimums if necessary. */
    static VolumePolicy mirrors(int count, VolumePolicy from) {
        return checked(() -> from.withMirrors(count));
    }

    static VolumePolicy checked(Supplier<VolumePolicy> policy) {
        try {
            return policy.get();
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new StorageException(ErrorCode.INVALID, String.valueOf(e.getMessage()), e);
        }
    }
}
