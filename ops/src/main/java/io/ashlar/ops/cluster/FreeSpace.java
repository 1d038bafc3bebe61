package io.ashlar.ops.cluster;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerReport.DeviceSpace;
import io.ashlar.metadata.model.SpaceLimits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * The free space that devices report. That of data which was just deleted, or is being compressed,
 * comes with a delay.
 */
public record FreeSpace(MetadataClient cluster, Predicate<DeviceId> devices) {

    /**
     * A refusal stands once the free space has not grown for this long. Servers look for deleted
     * mirrors every 5 s.
     */
    public static final Duration STEADY = Duration.ofSeconds(8);

    /** The longest wait for devices that are compressing or reclaiming data. */
    private static final Duration GROWTH_TIMEOUT = Duration.ofMinutes(1);

    /** Returns the reports of the servers that have one of the devices. */
    public List<ServerReport> reports() {
        return Answers.retryWhileUnavailable(cluster::serverDetails).reports().values().stream()
                .filter(report ->
                        report.devices().stream().map(DeviceSpace::device).anyMatch(devices))
                .toList();
    }

    /** Returns the free bytes of each device. */
    public LongStream bytes() {
        return reports().stream()
                .flatMap(report -> report.devices().stream())
                .filter(space -> devices.test(space.device()))
                .mapToLong(DeviceSpace::freeBytes);
    }

    /** Repeats a request that fails with {@code NO_SPACE}, for as long as the free space grows. */
    public <T> T retryWhileGrowing(Supplier<T> request) {
        Polling all = new Polling();
        Polling sinceGrowth = new Polling();
        long before = 0;
        while (!sinceGrowth.exceeds(STEADY) && !all.exceeds(GROWTH_TIMEOUT)) {
            Optional<T> result = attempt(request);
            if (result.isPresent()) {
                return result.orElseThrow();
            }
            all.pause();
            long free = bytes().sum();
            if (free > before + SpaceLimits.FULL_BYTES) {
                sinceGrowth = new Polling();
            }
            before = free;
        }
        return request.get();
    }

    /** Returns the result of a request, or nothing if it fails with {@code NO_SPACE}. */
    public static <T> Optional<T> attempt(Supplier<T> request) {
        return StorageException.unless(ErrorCode.NO_SPACE, request);
    }
}
