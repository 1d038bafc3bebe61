package io.ashlar.dataplane.server;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.metrics.Latency;
import io.ashlar.dataplane.store.log.DeviceUse;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.metadata.model.ServerReport;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a device now and then how it is, without waiting for it: its disk may hang. Says once when
 * it is full, and once when it no longer is.
 */
final class DeviceMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(DeviceMonitor.class);

    /** With less, hardly any write finds space. */
    private static final long FULL_BYTES = 1L << 20;

    /** A full device is one until it has this part of its capacity free. */
    private static final int FREE_AGAIN_DIVISOR = 64;

    /** A busy device answers later than at once. */
    private static final long UNRESPONSIVE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final LogStore store;
    private final Path directory;
    private final ScrubMetrics scrub;
    private volatile @Nullable DeviceUse last;
    private volatile long asked;
    private volatile boolean answered = true;
    private boolean full;

    DeviceMonitor(LogStore store, Path directory, ScrubMetrics scrub) {
        this.store = store;
        this.directory = directory;
        this.scrub = scrub;
    }

    /** Where the device is. */
    String name() {
        return directory.toString();
    }

    /** Called again and again, by one thread. */
    void poll() {
        if (answered) {
            answered = false;
            asked = System.nanoTime();
            store.use(use -> {
                last = use;
                answered = true;
            });
        }
        logIfFull(store.roomBytes());
    }

    private void logIfFull(long free) {
        if (!full && free < FULL_BYTES) {
            full = true;
            LOG.error(
                    "device {} is full: writes to volumes with a mirror on it fail with ENOSPC; trim or delete volumes, or add a device",
                    directory);
        } else if (full && free >= FULL_BYTES + store.capacityBytes() / FREE_AGAIN_DIVISOR) {
            full = false;
            LOG.info("device {} has space again: {}", directory, new ByteSize(free));
        }
    }

    /** How full the device is; empty until it has answered once. From any thread. */
    Optional<ServerReport.DeviceSpace> space() {
        return Optional.ofNullable(last)
                .map(use ->
                        new ServerReport.DeviceSpace(
                                store.device(), use.liveBytes(), store.roomBytes()));
    }

    /** From any thread. */
    DeviceReading reading() {
        DeviceUse use = Optional.ofNullable(last).orElseGet(this::unknown);
        long silent = answered ? 0 : System.nanoTime() - asked;
        return new DeviceReading(
                use.capacityBytes(),
                use.liveBytes(),
                store.roomBytes(),
                use.logBytes(),
                use.cleanedBytes(),
                store.directBytes(),
                use.syncs(),
                store.failure().isPresent(),
                silent > UNRESPONSIVE_NANOS ? silent / 1e9 : 0,
                scrub.ageSeconds(System.currentTimeMillis()),
                scrub.badBlocks());
    }

    private DeviceUse unknown() {
        return new DeviceUse(
                store.capacityBytes(), 0, store.roomBytes(), 0, 0, new Latency().counted());
    }
}
