package io.ashlar.dataplane.server.metrics;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.metrics.Latency;
import io.ashlar.dataplane.server.device.ScrubMetrics;
import io.ashlar.dataplane.store.log.DeviceUse;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.metadata.model.DamagedPage;
import io.ashlar.metadata.model.DeviceGrowth;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SpaceLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls a device's usage for the metrics and heartbeats. It never waits for the answer, because the
 * disk may hang. It logs once when the device becomes full, and once when the device has free space
 * again.
 */
public final class DeviceMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(DeviceMonitor.class);

    /** Hysteresis: a full device counts as full until another 1/64 of its capacity is free. */
    private static final int FREE_AGAIN_DIVISOR = 64;

    /**
     * A device that takes longer than this to answer is reported as unresponsive. Shorter delays
     * are normal for a busy device.
     */
    private static final long UNRESPONSIVE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A device that takes this long counts as hung. Coordinators have given up on it by then. */
    private static final long HUNG_NANOS = TimeUnit.SECONDS.toNanos(15);

    /**
     * The sample of mirror sizes changes after this many polls, so that the balancer sees each
     * sample.
     */
    private static final int POLLS_PER_SAMPLE = 5;

    private final LogStore store;
    private final Path directory;
    private final ScrubMetrics scrub;
    private final FillRate fillRate = new FillRate();
    private volatile @Nullable DeviceUse last;
    private volatile Map<MirrorId, Long> mirrorSizes = Map.of();
    private volatile List<DamagedPage> damaged = List.of();
    private volatile long asked;
    private volatile boolean answered = true;
    private volatile boolean slow;
    private boolean full;
    private long polls;

    public DeviceMonitor(LogStore store, Path directory, ScrubMetrics scrub) {
        this.store = store;
        this.directory = directory;
        this.scrub = scrub;
    }

    /** Returns the device's directory. */
    public String name() {
        return directory.toString();
    }

    /**
     * Requests the usage unless a request is pending, and probes a slow device. Called periodically
     * by one thread.
     */
    public void poll(Set<DeviceId> slowDevices) {
        slow = slowDevices.contains(store.device());
        if (answered) {
            asked = System.nanoTime();
            answered = false;
            store.mirrorSizes(sizes -> mirrorSizes = sizes);
            store.knownDamage(pages -> damaged = pages);
            store.use(use -> {
                last = use;
                answered = true;
            });
        }
        polls++;
        Optional.ofNullable(last)
                .ifPresent(use ->
                        fillRate.add(System.nanoTime(), use.liveBytes(), store.copiedPages()));
        if (slow) {
            store.probe();
        }
        logIfFull(store.roomBytes());
    }

    private void logIfFull(long free) {
        if (!full && free < SpaceLimits.FULL_BYTES) {
            full = true;
            LOG.error(
                    "device {} is full: writes to volumes that need their mirror on it fail with ENOSPC; trim or delete volumes, or add a device",
                    directory);
        } else if (full
                && free >= SpaceLimits.FULL_BYTES + store.capacityBytes() / FREE_AGAIN_DIVISOR) {
            full = false;
            LOG.info("device {} has space again: {}", directory, new ByteSize(free));
        }
    }

    /** Returns the disk's latency since the previous call. Thread-safe. */
    ServerLoad.DeviceLatency takeLatency() {
        return store.takeLatency();
    }

    List<DamagedPage> damaged() {
        return damaged;
    }

    /** Returns the used and free space, or empty until the first poll is answered. Thread-safe. */
    public Optional<ServerReport.DeviceSpace> space() {
        return Optional.ofNullable(last)
                .map(use ->
                        new ServerReport.DeviceSpace(
                                store.device(), use.liveBytes(), store.roomBytes()));
    }

    /**
     * Returns the sizes of at most {@code most} mirrors, as of the last poll. Call on the polling
     * thread.
     */
    List<ServerLoad.MirrorSize> sampleMirrors(int most) {
        return MirrorSample.of(mirrorSizes, most, polls / POLLS_PER_SAMPLE);
    }

    /** Returns the rate at which the device fills, or empty without enough history. Thread-safe. */
    Optional<DeviceGrowth> growth() {
        return fillRate.bytesPerDay(store.roomBytes()).stream()
                .mapToObj(rate -> new DeviceGrowth(store.device(), rate))
                .findAny();
    }

    /** Returns the device's id if it has stopped answering. Thread-safe. */
    Optional<DeviceId> hung() {
        return Optional.of(store.device())
                .filter(_ -> !answered && System.nanoTime() - asked > HUNG_NANOS);
    }

    /** Returns the device's metrics. Thread-safe. */
    DeviceReading reading() {
        DeviceUse use = Optional.ofNullable(last).orElseGet(this::unknown);
        long silent = answered ? 0 : System.nanoTime() - asked;
        return new DeviceReading(
                use.capacityBytes(),
                use.liveBytes(),
                store.roomBytes(),
                use.logBytes(),
                use.cleanedBytes(),
                store.defragmentedBytes(),
                store.directBytes(),
                store.mapMisses(),
                store.locationBytes(),
                store.unconvertedBytes(),
                use.syncs(),
                store.failure().isPresent(),
                slow,
                silent > UNRESPONSIVE_NANOS ? silent / 1e9 : 0,
                scrub.ageSeconds(System.currentTimeMillis()),
                scrub.badBlocks(),
                growth().map(rate -> rate.daysUntilFull(store.roomBytes())).orElse(Double.NaN));
    }

    private DeviceUse unknown() {
        return new DeviceUse(
                store.capacityBytes(), 0, store.roomBytes(), 0, 0, new Latency().counted());
    }
}
