package io.ashlar.dataplane.server.recovery;

import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.UnusableDirectory;
import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.store.DeviceStore;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredGeneration;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.metadata.api.Command.OfferedDevice;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.DeviceRow;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects devices that were restored from an older image, or "rolled back" (protocol.md, hazard
 * H34). Each device stores a counter, its generation, that advances whenever the device is opened.
 * This class compares that generation with the one that the metadata group has recorded, and then
 * advances it. A rolled-back device must not be used until {@link #quarantine} has returned.
 * Thread-safe.
 */
public final class DeviceGenerations {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceGenerations.class);

    private record Opened(GenerationFile file, StoredGeneration stored) {}

    private final MetadataClient client;
    private final RollbackReports reports;
    private final SecureRandom random = new SecureRandom();
    private final Map<DeviceId, Opened> opened = new HashMap<>();

    public DeviceGenerations(MetadataClient client, RollbackReports reports) {
        this.client = client;
        this.reports = reports;
    }

    /**
     * Returns the devices with the generations to register. A device's generation advances once
     * each time it is opened.
     *
     * @throws StorageException if the metadata group is unavailable
     */
    public synchronized List<OfferedDevice> advance(List<OfferedDevice> devices) {
        List<OfferedDevice> fresh =
                devices.stream().filter(device -> !opened.containsKey(device.id())).toList();
        if (!fresh.isEmpty()) {
            Map<DeviceId, DeviceGeneration> registered = registered();
            for (OfferedDevice device : fresh) {
                opened.put(
                        device.id(),
                        advance(
                                device,
                                registered.getOrDefault(device.id(), DeviceGeneration.NONE)));
            }
        }
        return devices.stream()
                .map(d ->
                        new OfferedDevice(
                                d.id(), d.path(), d.capacityBytes(), of(d.id()).stored().own()))
                .toList();
    }

    private Map<DeviceId, DeviceGeneration> registered() {
        return client.listServers().devices().stream()
                .collect(Collectors.toMap(DeviceRow::id, DeviceRow::generation));
    }

    private Opened advance(OfferedDevice device, DeviceGeneration registered) {
        Path directory = Path.of(device.path());
        GenerationFile file = new GenerationFile(directory, device.id());
        StoredGeneration before =
                file.read().orElse(new StoredGeneration(registered, registered, false));
        StoredGeneration next = before.next(registered, random.nextLong());
        if (next.rolledBack()) {
            LOG.error(
                    "device {} was rolled back: it is an image from before the last start of this server. Its mirrors are not trusted, and are resynced from the other servers",
                    directory);
        }
        try {
            file.write(next);
            return new Opened(file, next);
        } catch (IOException e) {
            if (next.rolledBack()) {
                return new Opened(file, next); // the next start detects it again
            }
            // A full file system must not keep the device from serving (protocol.md, P8).
            LOG.warn(
                    "cannot update the generation file of device {}, which detects rollbacks: {}",
                    directory,
                    Reason.of(e));
            return new Opened(file, new StoredGeneration(registered, registered, false));
        }
    }

    private Opened of(DeviceId device) {
        return Objects.requireNonNull(opened.get(device), "a device that was never offered");
    }

    /** Forgets a closed device, because its disk may hold another image when it is reopened. */
    public synchronized void forget(DeviceStore device) {
        opened.remove(device.device());
    }

    /** Returns whether an offered device was restored from an older image. */
    public synchronized boolean rolledBack(DeviceStore device) {
        return of(device.device()).stored().rolledBack();
    }

    /**
     * Marks all mirrors of a registered, rolled-back device as untrusted. The generation file is
     * updated last, so the procedure is repeated after a crash or failure.
     *
     * @return the mirrors in their new state
     * @throws StorageException if the device or the metadata group fails
     */
    public synchronized List<StoredMirror> quarantine(DeviceStore device, Path directory) {
        // 1. Report the mirrors, so that no takeover trusts them. 2. Mark them suspect on disk, so
        // that running coordinators do not trust them either.
        reports.all(device.device());
        List<StoredMirror> suspects =
                device.recovered().stream().map(StoredMirror::asSuspect).toList();
        suspects.stream()
                .map(mirror -> persist(device, mirror))
                .toList()
                .forEach(DeviceGenerations::await);

        Opened state = of(device.device());
        try {
            state.file().write(state.stored().reported());
        } catch (IOException e) {
            throw UnusableDirectory.because(directory, e);
        }
        opened.put(device.device(), new Opened(state.file(), state.stored().reported()));
        return suspects;
    }

    private static CompletableFuture<StoreAnswer> persist(DeviceStore device, StoredMirror mirror) {
        CompletableFuture<StoreAnswer> answer = new CompletableFuture<>();
        device.submit(mirror.id(), new StoreRequest.Persist(mirror.standing()), answer::complete);
        return answer;
    }

    private static void await(CompletableFuture<StoreAnswer> answer) {
        if (answer.join() instanceof StoreAnswer.Failed failed) {
            throw new StorageException(failed.code(), failed.message());
        }
    }
}
