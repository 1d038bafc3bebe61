package io.ashlar.ops.host.relay;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Opener;
import io.ashlar.common.time.Polling;
import io.ashlar.dataplane.nbd.protocol.OptionCode;
import io.ashlar.ops.attach.Attachment;
import io.ashlar.ops.attach.DeviceMonitor;
import io.ashlar.ops.attach.NbdCluster;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.attach.OwnedDevice;
import io.ashlar.ops.attach.Relay;
import io.ashlar.ops.host.AttachReport;
import io.ashlar.ops.host.freeze.Freezable;
import io.ashlar.ops.host.freeze.Freezer;
import io.ashlar.ops.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The block devices whose connections the relay replaces, each on a thread of its own. It gives a
 * device's volume back when the device is detached. Thread-safe.
 */
public final class KeptDevices {
    private static final Logger LOG = LoggerFactory.getLogger(KeptDevices.class);

    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    /** A request to attach a device, or to take it over. */
    public record Request(OwnedDevice.Options options, ClusterOptions cluster) {
        /** Sends it to the relay at a socket, and returns when the device is attached. */
        public AttachReport send(Path socket) {
            List<String> answer = Relay.ask(socket, OptionCode.KEEP_DEVICE, Json.line(this));
            if (answer.isEmpty()) {
                throw StorageException.invalid(socket + " is not the socket of a relay");
            }
            return Json.MAPPER.readValue(answer.getFirst(), AttachReport.class);
        }
    }

    private record State(Request request, Opener opener, String export, long volumeId) {}

    private final StateFiles<State> files;
    private final Function<ClusterOptions, Freezer> freezers;
    private final Map<NbdDevice, Object> locks = new ConcurrentHashMap<>();
    private final Map<NbdDevice, DeviceMonitor> monitors = new ConcurrentHashMap<>();

    /** Takes over the devices of the relay's last process. */
    KeptDevices(Path directory, Function<ClusterOptions, Freezer> freezers) {
        this.files = files(directory);
        this.freezers = freezers;
        for (State state : files.read()) {
            keep(
                    state,
                    new OwnedDevice(
                            cluster(state.request),
                            state.request.options,
                            state.opener,
                            state.export),
                    Optional.empty());
        }
    }

    private static StateFiles<State> files(Path directory) {
        return new StateFiles<>(directory, "nbd", State.class);
    }

    private static String name(NbdDevice device) {
        return Integer.toString(device.index());
    }

    /**
     * Waits until the relay has given back the volume of a detached device. Returns false on
     * timeout.
     */
    public static boolean awaitRelease(Path directory, NbdDevice device) {
        return Polling.until(
                RELEASE_TIMEOUT, () -> !Files.exists(files(directory).file(name(device))));
    }

    private NbdCluster cluster(Request request) {
        return freezers.apply(request.cluster).cluster();
    }

    private Object lock(NbdDevice device) {
        return locks.computeIfAbsent(device, _ -> new Object());
    }

    /** Carries out a {@link Request}, and returns the answer. Both are JSON. */
    String attach(String json) {
        Request request = Json.MAPPER.readValue(json, Request.class);
        OwnedDevice.Options options = request.options;
        synchronized (lock(options.device())) {
            OwnedDevice device = new OwnedDevice(cluster(request), options);
            Attachment attachment;
            try {
                attachment = device.attach();
            } catch (StorageException e) {
                boolean _ = release(device, options);
                throw e;
            }
            State state =
                    new State(request, device.opener(), device.export(), attachment.volumeId());
            AttachReport report = AttachReport.of(options, attachment);
            keep(state, device, Optional.of(attachment));
            files.write(name(options.device()), state);
            return Json.line(report);
        }
    }

    private void keep(State state, OwnedDevice device, Optional<Attachment> attachment) {
        OwnedDevice.Options options = state.request.options;
        Freezer freezer = freezers.apply(state.request.cluster);
        Optional<Freezable> volume =
                Freezable.ofDevice(state.export, state.volumeId, options.device())
                        .filter(_ -> !state.export.equals(options.volume()));
        volume.ifPresent(freezer::add);
        DeviceMonitor monitor =
                new DeviceMonitor(options.device(), device::isAttached, device::takeOver);
        Optional.ofNullable(monitors.put(options.device(), monitor)).ifPresent(DeviceMonitor::stop);
        CompletableFuture<Void> ended =
                attachment.isPresent()
                        ? monitor.start(attachment.get())
                        : device.isAttached()
                                ? monitor.start()
                                : CompletableFuture.completedFuture(null);
        var _ =
                ended.whenCompleteAsync(
                        (_, failure) -> {
                            if (failure != null) {
                                LOG.error("{} is no longer monitored", options.device(), failure);
                                return;
                            }
                            volume.ifPresent(freezer::remove);
                            end(device, options, monitor);
                        },
                        Thread.ofPlatform().daemon()::start);
    }

    private void end(OwnedDevice device, OwnedDevice.Options options, DeviceMonitor monitor) {
        while (!release(device, options)) {
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
        synchronized (lock(options.device())) {
            if (monitors.remove(options.device(), monitor)) {
                files.delete(name(options.device()));
            }
        }
    }

    /** Returns false if another attempt may succeed. */
    private static boolean release(OwnedDevice device, OwnedDevice.Options options) {
        try {
            device.releaseIfDetached();
            return true;
        } catch (StorageException e) {
            LOG.warn("cannot release volume '{}': {}", options.volume(), e.getMessage());
            return e.code() != ErrorCode.UNAVAILABLE;
        }
    }
}
