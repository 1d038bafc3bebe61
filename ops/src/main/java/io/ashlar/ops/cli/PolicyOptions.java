package io.ashlar.ops.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** How a volume is to be kept; what is not given stays as it is. */
final class PolicyOptions {

    @Option(
            names = "--mirrors",
            paramLabel = "N",
            description = "Copies, each on another server; a new volume has 3.")
    private Optional<Integer> mirrors = Optional.empty();

    @Option(
            names = "--min-in-sync",
            paramLabel = "N",
            description = "With this many left in sync, none is dropped for being slow; usually 1.")
    private Optional<Integer> minInSync = Optional.empty();

    @Option(
            names = "--iops",
            paramLabel = "N",
            description = "Requests a second for all clients together, at least 100; 0: no limit.")
    private Optional<Long> iops = Optional.empty();

    @Option(
            names = "--bandwidth",
            paramLabel = "SIZE",
            description = "Bytes a second for all clients together, at least 8MiB; 0: no limit.")
    private Optional<ByteSize> bandwidth = Optional.empty();

    @Option(
            names = "--burst",
            paramLabel = "SECONDS",
            description = "What was not asked for within this time may be asked for at once.")
    private Optional<Long> burst = Optional.empty();

    /** What is wanted of a volume that is kept so now. */
    VolumePolicy of(VolumePolicy current) {
        VolumeLimits limits = current.limits();
        return checked(() ->
                new VolumePolicy(
                        mirrors.orElse(current.mirrors()),
                        minInSync.orElse(current.minInSync()),
                        new VolumeLimits(
                                iops.orElse(limits.iops()),
                                bandwidth.map(ByteSize::bytes).orElse(limits.bytesPerSecond()),
                                burst.map(Duration::ofSeconds).orElse(limits.burst())),
                        current.key()));
    }

    /** So many mirrors, and all else as usual. */
    static VolumePolicy mirrors(int count) {
        return checked(() -> new VolumePolicy(count, 1));
    }

    /** The same with so many mirrors. */
    static VolumePolicy mirrors(int count, VolumePolicy from) {
        int minInSync = Math.min(count, from.minInSync());
        return checked(() -> new VolumePolicy(count, minInSync, from.limits(), from.key()));
    }

    private static VolumePolicy checked(Supplier<VolumePolicy> policy) {
        try {
            return policy.get();
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new StorageException(ErrorCode.INVALID, String.valueOf(e.getMessage()), e);
        }
    }
}
