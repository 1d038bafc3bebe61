package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.raft.storage.Disk;
import io.ashlar.ops.attach.Attachment;
import io.ashlar.ops.attach.DeviceMonitor;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.kubernetes.publish.Publishing;
import io.ashlar.ops.tool.Tool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Attaches volumes with the kernel's NBD driver. Each device has a thread that replaces its failed
 * connections. The devices outlive this process, and the next process takes them over.
 */
public final class KernelDisks implements Disks {

    /** The backend identifier that the kernel stores for a device: export name and volume id. */
    private static final Pattern IDENTITY = Pattern.compile("ashlar:(.+:\\d+):(\\d+)");

    private static final int MAX_DEVICES = 1024;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RESIZE_TIMEOUT = Duration.ofSeconds(60);

    private final Function<String, List<HostPort>> servers;
    private final NbdConnector connector;

    private final Map<NbdDevice, DeviceMonitor> monitors = new ConcurrentHashMap<>();

    /** The devices that concurrent calls are attaching. */
    private final Set<NbdDevice> reserved = ConcurrentHashMap.newKeySet();

    /** Takes over the devices that are already attached. */
    public KernelDisks(Function<String, List<HostPort>> servers, NbdConnector connector) {
        this.connector = connector;
        this.servers = servers;
        for (Attached disk : attached().toList()) {
            var _ = monitor(disk.device(), disk.name()).start();
        }
    }

    private static Optional<Attached> identify(NbdDevice device) {
        return device.identity()
                .map(IDENTITY::matcher)
                .filter(Matcher::matches)
                .flatMap(found ->
                        PublishedName.of(found.group(1))
                                .map(name ->
                                        new Attached(
                                                device, name, Long.parseLong(found.group(2)))));
    }

    private DeviceMonitor monitor(NbdDevice device, PublishedName name) {
        // A takeover leaves the device's flags as they are.
        DeviceMonitor monitor =
                new DeviceMonitor(
                        device,
                        () ->
                                identify(device).map(Attached::name).equals(Optional.of(name))
                                        && Attachment.living(device),
                        () -> make(device, name, /* readOnly= */ false));
        Optional.ofNullable(monitors.put(device, monitor)).ifPresent(DeviceMonitor::stop);
        return monitor;
    }

    private Attachment make(NbdDevice device, PublishedName name, boolean readOnly) {
        return Attachment.make(
                connector,
                new Attachment.Wish(
                        name.toString(),
                        device,
                        1,
                        REQUEST_TIMEOUT,
                        OUTAGE_TIMEOUT,
                        readOnly,
                        /* owner= */ false),
                () -> servers.apply(name.volume()));
    }

    @Override
    public Path attach(String volume, Map<String, String> context, boolean readOnly) {
        String export = Publishing.nbdExport(context);
        PublishedName name =
                PublishedName.of(export)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.INVALID,
                                        "'"
                                                + export
                                                + "' is not the export name of a published"
                                                + " volume"));
        for (int i = 0; i < MAX_DEVICES; i++) {
            NbdDevice device = new NbdDevice(i);
            if (device.identity().isEmpty() && reserved.add(device)) {
                try {
                    attach(device, name, readOnly);
                    return Path.of(device.toString());
                } catch (StorageException e) {
                    if (e.code() != ErrorCode.IN_USE) {
                        throw e;
                    }
                } finally {
                    reserved.remove(device);
                }
            }
        }
        throw new StorageException(ErrorCode.NO_SPACE, "all devices /dev/nbdN are in use");
    }

    private void attach(NbdDevice device, PublishedName name, boolean readOnly) {
        Attachment attachment = make(device, name, readOnly);
        try {
            if (device.identity().isEmpty()) {
                throw new StorageException(
                        ErrorCode.WRONG_VERSION,
                        "this kernel does not identify NBD devices; Linux 5.14 or later is needed");
            }
            // The flag of 'blockdev --setro' outlives an attachment. Clearing it does not affect a
            // device that was attached read-only.
            new Tool("blockdev", "util-linux").run("--setrw", device.toString());
        } catch (StorageException e) {
            attachment.close();
            Attachment.end(device, true);
            throw e;
        }
        var _ = monitor(device, name).start(attachment);
    }

    /** A device, and the export name and volume id with which it is attached. */
    private record Attached(NbdDevice device, PublishedName name, long volumeId) {}

    /** The names of the volumes that are attached with the kernel's NBD driver. */
    public static Stream<String> volumes() {
        return attached()
                .filter(disk -> Attachment.living(disk.device()))
                .map(disk -> disk.name().volume());
    }

    private static Stream<Attached> attached() {
        return NbdDevice.all().stream().flatMap(device -> identify(device).stream());
    }

    /**
     * The devices of a volume. A device that was detached while open keeps its identifier, and is
     * excluded.
     */
    private static Stream<Attached> attached(String volume) {
        return attached()
                .filter(disk -> disk.name().volume().equals(volume))
                .filter(disk -> Attachment.living(disk.device()));
    }

    @Override
    public Optional<Disk> find(String volume) {
        return attached(volume)
                .max(Comparator.comparingLong(disk -> disk.name().number()))
                .map(disk ->
                        new Disk(
                                Path.of(disk.device().toString()),
                                disk.name().toString(),
                                Optional.of(disk.volumeId())));
    }

    @Override
    public void detach(String volume) {
        for (Attached disk : attached(volume).toList()) {
            Optional<DeviceMonitor> monitor = Optional.ofNullable(monitors.get(disk.device()));
            Attachment.end(disk.device(), true);
            monitor.ifPresent(DeviceMonitor::stop);
        }
    }

    @Override
    public void grow(String volume, long bytes) {
        Path device = find(volume).orElseThrow().device();
        if (!Polling.until(RESIZE_TIMEOUT, () -> Usage.size(device) >= bytes)) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE, device + " does not have its new size yet");
        }
    }

    @Override
    public void close() {
        monitors.values().forEach(DeviceMonitor::stop); // the devices stay attached
    }
}
