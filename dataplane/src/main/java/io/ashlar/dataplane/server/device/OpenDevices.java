package io.ashlar.dataplane.server.device;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.common.file.UnusableDirectory;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.time.Backoff;
import io.ashlar.dataplane.store.DeviceStore;
import io.ashlar.dataplane.store.log.DeviceFormat;
import io.ashlar.dataplane.store.log.DeviceOpener;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.metadata.api.Command.OfferedDevice;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and owns the devices that a server is configured with. Devices whose disks are not mounted
 * yet are opened later. The open devices may be queried from any thread.
 */
public final class OpenDevices implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(OpenDevices.class);

    /**
     * How long start-up waits for a device to open. It is generous, because replaying a log after a
     * power failure takes seconds.
     */
    public static final Duration OPEN_TIMEOUT = Duration.ofMinutes(1);

    private final DeviceOpener opener;
    private final KnownDevices known;
    private final List<LogStore> stores = new CopyOnWriteArrayList<>();
    private final List<OfferedDevice> offered = new CopyOnWriteArrayList<>();
    private final Map<DeviceId, Path> directories = new ConcurrentHashMap<>();
    private final List<Missing> missing = new ArrayList<>();

    /** The configuration and backoff of each open device, for reopening it. */
    private final Map<DeviceId, Missing> sources = new HashMap<>();

    /**
     * Opens every device, and formats those whose directories are empty. A device that is corrupt
     * or has a disk error is skipped, unless it is the server's only device. The metadata group
     * then shows it as failed, and its mirrors are rebuilt elsewhere. A missing device is skipped
     * until it appears.
     *
     * @param openTimeout the time after which start-up continues without a device that has not
     *     opened
     * @throws StorageException as described for {@link LogStore#open}
     */
    public OpenDevices(
            List<DeviceConfig> devices,
            DeviceOpener opener,
            KnownDevices known,
            Duration openTimeout) {
        this.opener = opener;
        this.known = known;
        List<Opening> openings = new ArrayList<>();
        try {
            for (DeviceConfig device : devices) {
                startOpening(device, devices.size() == 1).ifPresent(openings::add);
            }
            // A hung device must not keep the others from serving their volumes.
            long deadline = System.nanoTime() + openTimeout.toNanos();
            for (Opening opening : openings) {
                if (devices.size() > 1 && !opening.finishesBy(deadline)) {
                    LOG.error(
                            "continuing without device {}, which did not open in time; it will be used once it opens",
                            path(opening.device));
                    missing.add(new Missing(opening.device, retries(), Optional.of(opening)));
                } else {
                    take(opening, devices.size() == 1);
                }
            }
            if (stores.isEmpty() && missing.isEmpty()) {
                throw new StorageException(ErrorCode.IO, "none of the devices can be used");
            }
        } catch (RuntimeException e) {
            openings.forEach(Opening::abandon);
            close();
            throw e;
        }
    }

    private Optional<Opening> startOpening(DeviceConfig device, boolean only) {
        try {
            Optional<String> why = missing(device);
            if (why.isEmpty()) {
                return Optional.of(new Opening(device));
            }
            LOG.error("{}", why.get());
            missing.add(new Missing(device, retries(), Optional.empty()));
        } catch (StorageException e) {
            continueWithout(e, only);
        }
        return Optional.empty();
    }

    private void take(Opening opening, boolean only) {
        try {
            opened(new Missing(opening.device, retries(), Optional.empty()), opening.result());
        } catch (StorageException e) {
            continueWithout(e, only);
        }
    }

    private static void continueWithout(StorageException why, boolean only) {
        if (!lost(why) || only) {
            throw why;
        }
        LOG.error("continuing without a device: {}", why.getMessage());
    }

    /** A device that is being opened on its own thread, because its disk may hang. */
    private final class Opening {

        private final DeviceConfig device;
        private final CompletableFuture<LogStore> store;

        Opening(DeviceConfig device) {
            this.device = device;
            this.store =
                    CompletableFuture.supplyAsync(
                            () -> open(device),
                            task ->
                                    Thread.ofPlatform()
                                            .daemon()
                                            .name("open-" + path(device))
                                            .start(task));
        }

        boolean finishesBy(long deadline) {
            return store.handle((_, _) -> true)
                    .completeOnTimeout(false, deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                    .join();
        }

        LogStore result() {
            try {
                return store.join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException known ? known : e;
            }
        }

        /** Closes the device as soon as it has opened. */
        void abandon() {
            var _ = store.thenAccept(LogStore::close);
        }
    }

    /** Returns whether the device is at fault, as opposed to the configuration. */
    private static boolean lost(StorageException e) {
        return e.code() == ErrorCode.IO || e.code() == ErrorCode.CORRUPT;
    }

    /** A device that is not open, with its retry backoff and any attempt in progress. */
    private record Missing(DeviceConfig device, Backoff retries, Optional<Opening> opening) {}

    private static Backoff retries() {
        return new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
    }

    private static Path path(DeviceConfig device) {
        return device.path().toAbsolutePath().normalize();
    }

    private Optional<String> missing(DeviceConfig device) {
        try {
            return known.missing(path(device));
        } catch (IOException e) {
            throw UnusableDirectory.because(path(device), e);
        }
    }

    private LogStore open(DeviceConfig device) {
        Path path = path(device);
        formatIfEmpty(path, device, opener.cluster());
        return opener.open(path);
    }

    private LogStore opened(Missing source, LogStore store) {
        Path path = path(source.device);
        sources.put(store.device(), source);
        stores.add(store);
        directories.put(store.device(), path);
        offered.add(new OfferedDevice(store.device(), path.toString(), store.capacityBytes()));
        known.opened(path, store.device());
        DeviceFormat.replaced(path);
        return store;
    }

    /**
     * Opens and returns the missing devices whose disks have been mounted, or that an operator has
     * replaced. A device that fails to open is retried with backoff.
     *
     * @param now the current time, in nanoseconds of any monotonic clock
     */
    public synchronized List<LogStore> openLate(long now) {
        List<LogStore> found = new ArrayList<>();
        for (Missing one : List.copyOf(missing)) {
            Optional<Opening> opening = one.opening;
            try {
                if (opening.isPresent() ? opening.get().store.isDone() : isAvailable(one, now)) {
                    LogStore store =
                            opening.isPresent() ? opening.get().result() : open(one.device);
                    found.add(opened(one, store));
                    missing.remove(one);

                    LOG.info("device {} is now available", path(one.device));
                }
            } catch (StorageException e) {
                one.retries.failed(now);
                missing.set(
                        missing.indexOf(one),
                        new Missing(one.device, one.retries, Optional.empty()));
                LOG.error("continuing without a device: {}", e.getMessage());
            }
        }
        return found;
    }

    /** Returns whether any device is missing. */
    synchronized boolean lacksAny() {
        return !missing.isEmpty();
    }

    private boolean isAvailable(Missing one, long now) {
        return one.retries.ready(now) && missing(one.device).isEmpty();
    }

    /**
     * Closes a device that belongs to another server or cannot be used. It is tried again later.
     */
    synchronized void refused(LogStore store, long now) {
        stores.remove(store);
        directories.remove(store.device());
        offered.removeIf(device -> device.id().equals(store.device()));
        store.close();
        Optional.ofNullable(sources.remove(store.device()))
                .ifPresent(one -> {
                    one.retries.failed(now);
                    missing.add(new Missing(one.device, one.retries, Optional.empty()));
                });
    }

    /** Returns the configuration of an open device. */
    public synchronized DeviceConfig config(DeviceStore store) {
        return Optional.ofNullable(sources.get(store.device())).orElseThrow().device;
    }

    /** Returns the directory of an open device. */
    public Path directory(DeviceStore store) {
        return Optional.ofNullable(directories.get(store.device())).orElseThrow();
    }

    private static void formatIfEmpty(Path path, DeviceConfig device, ClusterId cluster) {
        try {
            PrivateFiles.ensureDirectory(path);
        } catch (IOException e) {
            throw UnusableDirectory.because(path, e);
        }
        if (DeviceFormat.isVacant(path)) {
            LOG.info("formatting the empty directory {} as a device", path);
            DeviceFormat.format(
                    path, new DeviceId(UUID.randomUUID()), cluster, device.size().get());
        }
    }

    /** Returns a live view of the open devices. */
    public List<LogStore> stores() {
        return stores;
    }

    public List<OfferedDevice> offered() {
        return List.copyOf(offered);
    }

    /** Returns the devices to register, except {@code others}. */
    List<OfferedDevice> offeredBut(Collection<LogStore> others) {
        Set<DeviceId> without = others.stream().map(LogStore::device).collect(Collectors.toSet());
        return offered.stream().filter(device -> !without.contains(device.id())).toList();
    }

    @Override
    public synchronized void close() {
        missing.forEach(one -> one.opening.ifPresent(Opening::abandon));
        missing.clear();
        // Close in parallel: a hung device must not keep the others from a clean shutdown.
        List<Thread> closing =
                stores.stream().map(store -> Thread.ofPlatform().start(store::close)).toList();
        for (Thread one : closing) {
            await(one);
        }
    }

    private static void await(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
