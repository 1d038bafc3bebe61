package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.raft.storage.Disk;
import io.ashlar.ops.attach.NbdCluster;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.attach.Relay;
import io.ashlar.ops.attach.Route;
import io.ashlar.ops.attach.ServedExport;
import io.ashlar.ops.kubernetes.publish.Publishing;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Attaches volumes on machines without the kernel's NBD driver. qemu-storage-daemon exports the
 * volume as a FUSE file, and a loop device turns that file into a block device. Each attached
 * volume has a state directory with its export name, volume id, device and process id.
 *
 * <p>The daemon connects to a {@link Relay} in this process, which chooses the server. Daemons
 * outlive this process, and their requests wait until the next process has started its relays.
 */
public final class FuseDisks implements Disks {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Tool DAEMON = new Tool("qemu-storage-daemon", "qemu-system-common");

    private final Path directory;
    private final Optional<Cgroups> cgroups;
    private final Function<String, List<HostPort>> servers;
    private final NbdConnector connector;
    private final Map<String, Relay> relays = new ConcurrentHashMap<>();

    /**
     * Takes over the volumes whose state is under {@code directory}.
     *
     * @param cgroups where to move the daemons; if empty, they stay in this process's group
     * @param servers gives the servers of a volume in order of preference
     */
    public FuseDisks(
            Path directory,
            Optional<Cgroups> cgroups,
            Function<String, List<HostPort>> servers,
            NbdConnector connector) {
        this.connector = connector;
        this.directory = directory;
        this.cgroups = cgroups;
        this.servers = servers;
        volumes(directory).forEach(this::takeOver);
    }

    /** The names of the volumes whose state is under this directory. */
    public static Stream<String> volumes(Path directory) {
        return FileSystems.entries(directory).stream()
                .filter(stateDir -> Files.exists(stateDir.resolve("export")))
                .map(stateDir -> stateDir.getFileName().toString());
    }

    private void takeOver(String volume) {
        Path stateDir = directory.resolve(volume);
        String export = read(stateDir, "export").orElseThrow();
        relays.put(
                volume,
                Relay.start(
                        socket(stateDir),
                        Route.resumed(cluster(volume), export, volumeId(stateDir))));
    }

    private NbdCluster cluster(String volume) {
        return new NbdCluster(connector, _ -> servers.apply(volume));
    }

    private static Optional<Long> volumeId(Path stateDir) {
        return read(stateDir, "id").map(Long::valueOf);
    }

    private static Path socket(Path stateDir) {
        return stateDir.resolve("nbd");
    }

    /** The state directory of a volume. The name is untrusted and must not escape the parent. */
    private Path of(String volume) {
        if (volume.contains("/") || volume.startsWith(".")) {
            throw new StorageException(ErrorCode.NOT_FOUND, "no volume '" + volume + "'");
        }
        return directory.resolve(volume);
    }

    private static Path file(Path stateDir) {
        return stateDir.resolve("disk");
    }

    @Override
    public Path attach(String volume, Map<String, String> context, boolean readOnly) {
        String export = Publishing.nbdExport(context);
        Path stateDir = of(volume);
        detach(volume); // clean up after an earlier attempt
        Route route = Route.forNewClient(cluster(volume), export);
        ServedExport target = route.choose(Duration.ZERO, () -> false).export();
        FileSystems.directory(stateDir);
        FileSystems.access(stateDir, () -> Files.createFile(file(stateDir)));
        relays.put(volume, Relay.start(socket(stateDir), route));
        target.volumeId().ifPresent(id -> write(stateDir, "id", id.toString()));
        write(stateDir, "export", export);
        startDaemon(stateDir, export, readOnly);
        long pid = Long.parseLong(read(stateDir, "pid").orElseThrow());
        cgroups.ifPresent(host -> host.adopt(pid));
        Path device = LoopDevices.create(file(stateDir), readOnly);
        write(stateDir, "device", device.toString());
        return device;
    }

    private static void startDaemon(Path stateDir, String export, boolean readOnly) {
        DAEMON.run(
                "--daemonize",
                "--pidfile",
                stateDir.resolve("pid").toString(),
                "--chardev",
                "socket,id=monitor,server=on,wait=off,path=" + stateDir.resolve("monitor"),
                "--monitor",
                "chardev=monitor",
                "--blockdev",
                ("driver=nbd,node-name=disk,export=%s,server.type=unix,server.path=%s,"
                                + "reconnect-delay=%d,discard=unmap,read-only=%s")
                        .formatted(
                                export,
                                socket(stateDir),
                                OUTAGE_TIMEOUT.toSeconds(),
                                readOnly ? "on" : "off"),
                "--export",
                "fuse,id=disk,node-name=disk,allow-other=off,mountpoint=%s,writable=%s"
                        .formatted(file(stateDir), readOnly ? "off" : "on"));
    }

    private static void write(Path stateDir, String what, String text) {
        FileSystems.access(stateDir, () -> Files.writeString(stateDir.resolve(what), text));
    }

    private static Optional<String> read(Path stateDir, String what) {
        return Optional.of(stateDir.resolve(what))
                .filter(Files::exists)
                .map(file -> FileSystems.access(stateDir, () -> Files.readString(file)).strip());
    }

    @Override
    public Optional<Disk> find(String volume) {
        Path stateDir = of(volume);
        return loop(stateDir)
                .map(device ->
                        new Disk(
                                device,
                                read(stateDir, "export").orElseThrow(),
                                volumeId(stateDir)));
    }

    /**
     * The volume's loop device, if it still exists. After the daemon has exited, the kernel shows
     * {@code /} as the backing file.
     */
    private static Optional<Path> loop(Path stateDir) {
        return read(stateDir, "device")
                .map(Path::of)
                .filter(device ->
                        LoopDevices.backingFile(device)
                                .filter(file ->
                                        file.equals("/")
                                                || file.startsWith(file(stateDir).toString()))
                                .isPresent());
    }

    @Override
    public void detach(String volume) {
        Path stateDir = of(volume);
        if (!Files.exists(stateDir)) {
            return;
        }
        Optional<Path> loop = loop(stateDir);
        stopDaemon(stateDir);
        Optional.ofNullable(relays.remove(volume)).ifPresent(Relay::close);
        loop.ifPresent(LoopDevices::remove);
        if (MountTable.read().at(file(stateDir)).isPresent()) {
            FileSystems.unmountLazily(file(stateDir)); // the daemon was killed and left its mount
        }
        try {
            FileTree.delete(stateDir);
        } catch (IOException e) {
            throw FileSystems.failure(stateDir, e);
        }
    }

    /** Stops the daemon. This comes first in a detach, so that blocked requests fail. */
    private static void stopDaemon(Path stateDir) {
        read(stateDir, "pid")
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)))
                .ifPresent(process -> stop(process, stateDir));
    }

    private static void stop(ProcessHandle process, Path stateDir) {
        if (!isDaemonOf(process, stateDir)) {
            return;
        }
        process.destroy();
        Polling polling = Polling.quick();
        while (isDaemonOf(process, stateDir)) {
            if (polling.exceeds(TIMEOUT)) {
                process.destroyForcibly(); // it is blocked waiting for a server
            }
            polling.pause();
        }
    }

    /**
     * Whether a process is this volume's daemon. False for a zombie, and for another process that
     * has reused the id.
     */
    private static boolean isDaemonOf(ProcessHandle process, Path stateDir) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"))
                    .contains(stateDir.resolve("pid").toString());
        } catch (IOException e) {
            return false; // the process has exited
        }
    }

    @Override
    public void grow(String volume, long bytes) {
        Path stateDir = of(volume);
        Path device = find(volume).orElseThrow().device();
        try (Qmp monitor = Qmp.connect(stateDir.resolve("monitor"))) {
            await(
                    device,
                    () -> {
                        // A read makes qemu reconnect and learn the new size.
                        new Tool("dd", "coreutils")
                                .run(
                                        "if=" + device,
                                        "of=/dev/null",
                                        "bs=4096",
                                        "count=1",
                                        "iflag=direct");
                        return monitor.run(
                                "block_resize", Map.of("node-name", "disk", "size", bytes));
                    });
        }
        // The kernel caches the size of a FUSE file for up to one second.
        Path file = file(stateDir);
        await(
                device,
                () ->
                        FileSystems.access(file, () -> Files.size(file)) < bytes
                                ? Optional.of("the size has not changed yet")
                                : Optional.empty());
        LoopDevices.grow(device);
    }

    /** Retries until the attempt returns no error message, for up to 10 seconds. */
    private static void await(Path device, Supplier<Optional<String>> attempt) {
        Optional<String> problem = Polling.until(TIMEOUT, attempt, Optional::isEmpty);
        if (problem.isPresent()) {
            throw new StorageException(ErrorCode.UNAVAILABLE, device + ": " + problem.get());
        }
    }

    @Override
    public void close() {
        relays.values().forEach(Relay::close); // the daemons keep running
    }
}
