package io.ashlar.ops.csi;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.ops.attach.Attachment;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.tool.Tool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Attaches volumes with the kernel's NBD driver. Each device has a thread that replaces its failed
 * connections. The devices outlive this process, and the next process takes them over.
 */
final class KernelDisks implements Disks {

    /** The backend identifier that the kernel stores for a device: export name and volume id. */
    private static final Pattern IDENTITY = Pattern.compile("ashlar:(.+:\\d+):\\d+");

    private static final int MAX_DEVICES = 1024;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DEAD_CONNECTION_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration RESIZE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Function<String, List<HostPort>> servers;

    /** Takes over the devices that are already attached. */
    KernelDisks(Function<String, List<HostPort>> servers) {
        this.servers = servers;
        for (int i = 0; i < MAX_DEVICES; i++) {
            NbdDevice device = new NbdDevice(i);
            export(device).ifPresent(name -> monitor(device, name).start());
        }
    }

    private static Optional<PublishedName> export(NbdDevice device) {
        return device.identity()
                .map(IDENTITY::matcher)
                .filter(Matcher::matches)
                .flatMap(found -> PublishedName.of(found.group(1)));
    }

    private DeviceMonitor monitor(NbdDevice device, PublishedName name) {
        return new DeviceMonitor(
                device,
                () -> export(device).equals(Optional.of(name)) && Attachment.living(device),
                () -> make(device, name));
    }

    private Attachment make(NbdDevice device, PublishedName name) {
        return Attachment.make(
                new Attachment.Wish(
                        name.toString(), device, 1, REQUEST_TIMEOUT, DEAD_CONNECTION_TIMEOUT),
                () -> servers.apply(name.volume()));
    }

    @Override
    public Path attach(String volume, String export, boolean readOnly) {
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
            if (device.identity().isEmpty()) {
                try {
                    monitor(device, name).start(make(device, name));
                    if (readOnly) {
                        new Tool("blockdev", "util-linux").run("--setro", device.toString());
                    }
                    return Path.of(device.toString());
                } catch (StorageException e) {
                    if (e.code() != ErrorCode.IN_USE) {
                        throw e;
                    }
                }
            }
        }
        throw new StorageException(ErrorCode.NO_SPACE, "all devices /dev/nbdN are in use");
    }

    /** A device and the export name under which it is attached. */
    private record Attached(NbdDevice device, PublishedName name) {}

    /**
     * The devices of a volume. A device that was detached while open keeps its identifier, and is
     * excluded.
     */
    private static Stream<Attached> attached(String volume) {
        return IntStream.range(0, MAX_DEVICES)
                .mapToObj(NbdDevice::new)
                .flatMap(device -> export(device).map(name -> new Attached(device, name)).stream())
                .filter(disk -> disk.name().volume().equals(volume))
                .filter(disk -> Attachment.living(disk.device()));
    }

    @Override
    public Optional<Disk> find(String volume) {
        return attached(volume)
                .max(Comparator.comparingLong(disk -> disk.name().number()))
                .map(disk -> new Disk(Path.of(disk.device().toString()), disk.name().toString()));
    }

    @Override
    public void detach(String volume) {
        attached(volume).toList().forEach(disk -> Attachment.end(disk.device(), true));
    }

    @Override
    public void grow(String volume, long bytes) {
        Path device = find(volume).orElseThrow().device();
        long begun = System.nanoTime();
        while (Usage.size(device) < bytes) {
            if (System.nanoTime() - begun > RESIZE_TIMEOUT.toNanos()) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE, device + " does not have its new size yet");
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    @Override
    public void close() {
        // The devices stay attached.
    }
}
