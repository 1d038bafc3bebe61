package io.ashlar.ops.attach;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces the failed connections of one NBD device, on a thread of its own. */
public final class DeviceMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(DeviceMonitor.class);

    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
    private static final Duration LONGEST_RETRY = Duration.ofSeconds(10);

    private final NbdDevice device;
    private final BooleanSupplier needed;
    private final Supplier<Attachment> takeOver;
    private volatile boolean stopped;

    /**
     * Creates a monitor for a device that this process or an earlier one has attached.
     *
     * @param needed whether the device is still attached
     * @param takeOver takes over the existing attachment
     */
    public DeviceMonitor(NbdDevice device, BooleanSupplier needed, Supplier<Attachment> takeOver) {
        this.device = device;
        this.needed = needed;
        this.takeOver = takeOver;
    }

    /**
     * Starts monitoring an attachment that this process has just made, and returns the end of that.
     */
    public CompletableFuture<Void> start(Attachment attached) {
        return start(() -> {
            try (attached) {
                attached.keep(() -> !stopped);
            }
        });
    }

    /** Ends the thread, which would otherwise go on to monitor the next volume on its device. */
    public void stop() {
        stopped = true;
    }

    /** Takes over and monitors an attachment that an earlier process made. */
    public CompletableFuture<Void> start() {
        return start(this::keep);
    }

    private CompletableFuture<Void> start(Runnable first) {
        return CompletableFuture.runAsync(
                () -> {
                    if (failed(first)) {
                        retry(
                                () -> failed(this::keep),
                                () -> !stopped && needed.getAsBoolean(),
                                new Backoff(FIRST_RETRY, LONGEST_RETRY));
                    }
                },
                Thread.ofPlatform().daemon().name("keep-" + device)::start);
    }

    private void keep() {
        try (Attachment attached = takeOver.get()) {
            if (attached.takenOver()) {
                attached.keep(() -> !stopped);
            } else { // the device was detached just before, so undo the new attachment
                Attachment.end(device, true);
            }
        }
    }

    private boolean failed(Runnable attempt) {
        try {
            attempt.run();
            return false;
        } catch (StorageException e) {
            LOG.warn(
                    "{}: cannot monitor its connections; existing ones stay in use: {}",
                    device,
                    e.getMessage());
            return true;
        }
    }

    /** Retries with backoff until an attempt succeeds or is no longer needed. */
    static void retry(BooleanSupplier fails, BooleanSupplier needed, Backoff backoff) {
        do {
            LockSupport.parkNanos(backoff.next().toNanos());
        } while (needed.getAsBoolean() && fails.getAsBoolean());
    }
}
