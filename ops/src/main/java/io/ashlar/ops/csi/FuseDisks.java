package io.ashlar.ops.csi;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Attaches volumes on machines without the kernel's NBD driver. qemu-storage-daemon exports the
 * volume as a FUSE file, and a loop device turns that file into a block device. Each attached
 * volume has a state directory with its export name, device and process id.
 */
final class FuseDisks implements Disks {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** How long qemu waits for its server to restart at the same address. */
    private static final int RECONNECT_SECONDS = 60;

    private static final Tool DAEMON = new Tool("qemu-storage-daemon", "qemu-system-common");
    private static final Tool LOSETUP = new Tool("losetup", "mount");

    private final Path directory;
    private final Function<String, HostPort> server;

    /**
     * Keeps the state of attached volumes under {@code directory}.
     *
     * @param server gives the server to attach a volume to
     */
    FuseDisks(Path directory, Function<String, HostPort> server) {
        this.directory = directory;
        this.server = server;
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
    public Path attach(String volume, String export, boolean readOnly) {
        Path stateDir = of(volume);
        detach(volume); // clean up after an earlier attempt
        HostPort address = server.apply(volume);
        try {
            Files.createDirectories(stateDir);
            Files.createFile(file(stateDir));
        } catch (IOException e) {
            throw FileSystems.failure(stateDir, e);
        }
        write(stateDir, "export", export);
        DAEMON.run(
                "--daemonize",
                "--pidfile",
                stateDir.resolve("pid").toString(),
                "--chardev",
                "socket,id=monitor,server=on,wait=off,path=" + stateDir.resolve("monitor"),
                "--monitor",
                "chardev=monitor",
                "--blockdev",
                ("driver=nbd,node-name=disk,export=%s,server.type=inet,server.host=%s,"
                                + "server.port=%d,server.keep-alive=on,reconnect-delay=%d,"
                                + "discard=unmap,read-only=%s")
                        .formatted(
                                export,
                                address.host(),
                                address.port(),
                                RECONNECT_SECONDS,
                                readOnly ? "on" : "off"),
                "--export",
                "fuse,id=disk,node-name=disk,allow-other=off,mountpoint=%s,writable=%s"
                        .formatted(file(stateDir), readOnly ? "off" : "on"));
        List<String> loop = new ArrayList<>(List.of("--find", "--show", file(stateDir).toString()));
        if (readOnly) {
            loop.addFirst("--read-only");
        }
        String device = LOSETUP.run(loop.toArray(String[]::new)).strip();
        write(stateDir, "device", device);
        return Path.of(device);
    }

    private static void write(Path stateDir, String what, String text) {
        try {
            Files.writeString(stateDir.resolve(what), text);
        } catch (IOException e) {
            throw FileSystems.failure(stateDir, e);
        }
    }

    private static Optional<String> read(Path stateDir, String what) {
        try {
            return Files.exists(stateDir.resolve(what))
                    ? Optional.of(Files.readString(stateDir.resolve(what)).strip())
                    : Optional.empty();
        } catch (IOException e) {
            throw FileSystems.failure(stateDir, e);
        }
    }

    @Override
    public Optional<Disk> find(String volume) {
        Path stateDir = of(volume);
        return loop(stateDir)
                .map(device -> new Disk(device, read(stateDir, "export").orElseThrow()));
    }

    /**
     * The volume's loop device, if it still exists. After the daemon has exited, losetup shows
     * {@code /} as the backing file.
     */
    private static Optional<Path> loop(Path stateDir) {
        return read(stateDir, "device")
                .filter(device ->
                        LOSETUP.run("--noheadings", "--raw", "--output", "NAME,BACK-FILE", "--list")
                                .lines()
                                .anyMatch(line ->
                                        line.equals(device + " /")
                                                || line.startsWith(device + " " + file(stateDir))))
                .map(Path::of);
    }

    @Override
    public void detach(String volume) {
        Path stateDir = of(volume);
        if (!Files.exists(stateDir)) {
            return;
        }
        Optional<Path> loop = loop(stateDir);
        stopDaemon(stateDir);
        loop.ifPresent(device -> LOSETUP.run("--detach", device.toString()));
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
        Optional<ProcessHandle> daemon =
                read(stateDir, "pid")
                        .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)))
                        .filter(process -> isDaemonOf(process, stateDir));
        if (daemon.isEmpty()) {
            return;
        }
        daemon.get().destroy();
        try {
            daemon.get().onExit().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            daemon.get().destroyForcibly();
            daemon.get().onExit().join(); // it was blocked waiting for a server
        } catch (ExecutionException e) {
            throw new StorageException(ErrorCode.IO, stateDir + ": " + Reason.of(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Whether a process is this volume's daemon. The check guards against reuse of the process id.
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
        await(
                device,
                () ->
                        size(file(stateDir)) < bytes
                                ? Optional.of("the size has not changed yet")
                                : Optional.empty());
        LOSETUP.run("--set-capacity", device.toString());
    }

    /** Retries until the attempt returns no error message, for up to 10 seconds. */
    private static void await(Path device, Supplier<Optional<String>> attempt) {
        long begun = System.nanoTime();
        Optional<String> problem = attempt.get();
        while (problem.isPresent()) {
            if (System.nanoTime() - begun > TIMEOUT.toNanos()) {
                throw new StorageException(ErrorCode.UNAVAILABLE, device + ": " + problem.get());
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            problem = attempt.get();
        }
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            throw FileSystems.failure(file, e);
        }
    }

    @Override
    public void close() {
        // The daemons keep running.
    }
}
