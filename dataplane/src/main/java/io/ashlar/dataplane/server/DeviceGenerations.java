package io.ashlar.dataplane.server;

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
 * Compares each opened device with the generation that the tables have, and gives it the next one
 * (H34). A device that was rolled back must not be used before {@link #quarantine} has returned.
 * Thread-safe.
 */
final class DeviceGenerations {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceGenerations.class);

    private record Opened(GenerationFile file, StoredGeneration stored) {}

    private final MetadataClient client;
    private final RollbackReports reports;
    private final SecureRandom random = new SecureRandom();
    private final Map<DeviceId, Opened> opened = new HashMap<>();

    DeviceGenerations(MetadataClient client, RollbackReports reports) {
        this.client = client;
        this.reports = reports;
    }

    /**
     * The devices with the generations to register. A device advances once each time it is opened.
     *
     * @throws StorageException if the metadata group does not answer
     */
    synchronized List<OfferedDevice> advance(List<OfferedDevice> devices) {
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
        return ServerList.read(client).devices().stream()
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
                return new Opened(file, next); // the next start finds the rollback again
            }
            // A full file system must not keep the device from serving (P8).
            LOG.warn(
                    "device {} keeps its generation, because its file cannot be written: {}",
                    directory,
                    Reason.of(e));
            return new Opened(file, new StoredGeneration(registered, registered, false));
        }
    }

    private Opened of(DeviceId device) {
        return Objects.requireNonNull(opened.get(device), "a device that was never offered");
    }

    /** A device was closed. Its disk may hold another image when it is opened again. */
    synchronized void forget(DeviceStore device) {
        opened.remove(device.device());
    }

    /** Whether an offered device is an older image of itself. */
    synchronized boolean rolledBack(DeviceStore device) {
        return of(device.device()).stored().rolledBack();
    }

    /**
     * Makes all mirrors of a registered, rolled-back device untrusted. After a crash or a failure
     * it begins again, because the device's file is changed last.
     *
     * @return the mirrors as they are now
     * @throws StorageException if the device or the metadata group fails
     */
    synchronized List<StoredMirror> quarantine(DeviceStore device, Path directory) {
        // 1. No takeover trusts the mirrors. 2. Nor do coordinators that serve already.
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
