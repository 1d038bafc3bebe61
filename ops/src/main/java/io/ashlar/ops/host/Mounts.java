package io.ashlar.ops.host;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.file.FileTree;
import io.ashlar.ops.attach.Attachment;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.attach.ServedExport;
import io.ashlar.ops.fstab.Fstab;
import io.ashlar.ops.systemd.Systemctl;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds and removes this machine's mounts of volumes. Each step accepts its own earlier result, so
 * an interrupted change can be repeated. A lock file admits one change at a time.
 *
 * @param configuredDevice reads the device from a configuration file of {@code ashlar attach}.
 */
public record Mounts(Function<Path, Optional<NbdDevice>> configuredDevice) {

    private static final Path FSTAB = Path.of("/etc/fstab");
    private static final Path CONFIGS = Path.of("/etc/ashlar");
    private static final Path LOCK = Path.of("/run/ashlar-mount.lock");

    /** The export names that are valid in the name of a unit. */
    private static final Pattern VOLUME = Pattern.compile("\\w[\\w.-]*(:\\d+)?");

    /**
     * Mounts a volume now and at each boot.
     *
     * @param options the lines of a new configuration file, except for the device
     * @param probe opens an export at any server, and closes it again
     */
    public MountReport add(
            String volume,
            Path directory,
            List<String> options,
            Function<String, ServedExport> probe,
            Function<ServedExport, Formatting> formatting) {
        return locked(() -> mount(volume, resolved(directory), options, probe, formatting));
    }

    /** Whether a unit attaches the volume, or an interrupted command has begun to set one up. */
    public boolean isConfigured(String volume) {
        return Files.exists(config(volume));
    }

    private MountReport mount(
            String volume,
            Path directory,
            List<String> options,
            Function<String, ServedExport> probe,
            Function<ServedExport, Formatting> formatting)
            throws IOException {
        Path config = config(volume);
        boolean listed = fstab().mounts(volume, directory);
        if (!listed) {
            requireUnused(directory);
        }
        boolean created = !Files.exists(config);
        if (created && listed) {
            // The line's device may belong to another volume by now.
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "%s lists the volume, but %s is missing: run 'ashlar unmount %s' first"
                            .formatted(FSTAB, config, volume));
        }
        if (created) {
            configure(volume, options);
        }
        NbdDevice device =
                configuredDevice
                        .apply(config)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.INVALID, config + " names no device"));
        AttachUnit unit = AttachUnit.of(volume);
        String type;
        try {
            if (attached(volume).isEmpty() && Systemctl.isActive(unit.name())) {
                Systemctl.run("stop", unit.name()); // it stays active after 'ashlar detach'
            }
            unit.start();
            ServedExport export =
                    Attachment.exportOf(device, volume)
                            .map(probe)
                            .filter(served -> served.isAttachedTo(device))
                            .orElseThrow(() ->
                                    unit.failure(
                                            ErrorCode.CONFLICT,
                                            "has not attached this volume to " + device));
            type = formatting.apply(export).prepare(Path.of(device.toString()));
        } catch (StorageException e) {
            // Otherwise the unit would take the volume whenever its present user reconnects.
            if (created) {
                unmount(volume);
            } else if (!listed && attached(volume).isEmpty()) {
                Systemctl.run("stop", unit.name());
            }
            throw e;
        }
        if (!listed) {
            write(fstab().with(unit.name(), device.toString(), directory, type));
        }
        unit.enable();
        // The link that enables the unit must survive a power cut.
        new Tool("sync", "coreutils").run("--file-system", CONFIGS.toString());
        if (!Systemctl.attempt("start", directory.toString())) {
            if (created) {
                unmount(volume); // or the next boot could take the volume from its present user
            }
            throw new StorageException(
                    ErrorCode.IO,
                    "cannot mount volume '%s': check that no other machine has mounted it, and see 'journalctl -e'"
                            .formatted(volume));
        }
        if (!mountedAt(directory).equals(device.toString())) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "%s is not mounted at %s: check %s".formatted(device, directory, FSTAB));
        }
        return new MountReport(volume, directory.toString(), device.toString(), type);
    }

    private static void requireUnused(Path directory) throws IOException {
        if (Files.exists(directory)
                && (!FileTree.list(directory).isEmpty() || !mountedAt(directory).isEmpty())) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    directory + " has files or a mount, which the volume would hide");
        }
    }

    private void configure(String volume, List<String> options) throws IOException {
        Optional<NbdDevice> attached = attached(volume);
        if (attached.isPresent()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "volume '%s' is already attached: run 'ashlar detach %s' first"
                            .formatted(volume, attached.get()));
        }

        if (!Files.exists(Path.of("/sys/module/nbd"))) {
            new Tool("modprobe", "kmod").run("nbd");
        }
        DurableFile.replace(
                config(volume),
                Stream.concat(Stream.of("device = " + freeDevice()), options.stream())
                        .collect(Collectors.joining("\n", "", "\n")));
    }

    /**
     * Returns a device that is neither attached nor configured. The driver creates it on demand.
     */
    private NbdDevice freeDevice() throws IOException {
        Set<String> reserved = new HashSet<>();
        fstab().entries().forEach(entry -> reserved.add(entry.source().replaceFirst("p\\d+$", "")));
        try (DirectoryStream<Path> configs = Files.newDirectoryStream(CONFIGS, "attach-*.conf")) {
            configs.forEach(file ->
                    configuredDevice.apply(file).map(NbdDevice::toString).ifPresent(reserved::add));
        }
        return Stream.iterate(0, index -> index + 1)
                .map(NbdDevice::new)
                .filter(device ->
                        !reserved.contains(device.toString()) && device.identity().isEmpty())
                .filter(device -> !Files.exists(Path.of("/sys/block/nbd" + device.index(), "pid")))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Unmounts and detaches a volume, also for later boots.
     *
     * @param target the volume's name, or its directory if it contains a slash
     * @return the volume's name
     */
    public String remove(String target) {
        return locked(() -> {
            String volume = target.contains("/") ? volumeAt(resolved(Path.of(target))) : target;
            if (!unmount(volume)) {
                throw new StorageException(
                        ErrorCode.IO,
                        "volume '%s' is unmounted, but its flush has failed, so its last writes may be lost: see 'journalctl -e', and check its file system"
                                .formatted(volume));
            }
            return volume;
        });
    }

    private static String volumeAt(Path directory) throws IOException {
        return fstab().entries().stream()
                .filter(entry -> entry.directory().equals(directory))
                .flatMap(entry -> entry.volume().stream())
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND, FSTAB + " mounts no volume at " + directory));
    }

    /**
     * Returns whether the volume was flushed. The lines go last, because a repeated command finds
     * the volume by them.
     */
    private static boolean unmount(String volume) throws IOException {
        Path config = config(volume);
        List<Fstab.Entry> entries =
                fstab().entries().stream()
                        .filter(entry -> entry.volume().equals(Optional.of(volume)))
                        .toList();
        if (entries.isEmpty() && !Files.exists(config)) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND, "volume '" + volume + "' is not mounted on this machine");
        }
        boolean flushed = true;
        for (Fstab.Entry entry : entries) {
            flushed &= flush(entry.directory());
            Systemctl.attempt("stop", entry.directory().toString());
            if (!mountedAt(entry.directory()).isEmpty()) {
                throw new StorageException(
                        ErrorCode.IN_USE,
                        entry.directory()
                                + " stays mounted: stop the programs that use it"
                                + (flushed
                                        ? ""
                                        : "; its flush has failed, so its last writes may be lost"));
            }
        }
        flushed &= AttachUnit.of(volume).disable(() -> attached(volume));
        Files.deleteIfExists(config);
        DurableFile.syncNames(CONFIGS);
        for (Fstab.Entry entry : entries) {
            write(fstab().without(entry));
        }
        Systemctl.run("daemon-reload");
        return flushed;
    }

    /** Flushes a mounted file system, because unmounting it reports no errors. */
    private static boolean flush(Path directory) {
        return mountedAt(directory).isEmpty()
                || new Tool("sync", "coreutils").end("--file-system", directory.toString()).code()
                        == 0;
    }

    private static Path config(String volume) {
        if (!VOLUME.matcher(volume).matches()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "'" + volume + "' is not the name of a volume; to mount a snapshot, clone it");
        }
        return CONFIGS.resolve("attach-" + volume + ".conf");
    }

    private static Optional<NbdDevice> attached(String volume) {
        return NbdDevice.all().stream()
                .filter(device ->
                        (device.identity().orElse("") + ":").startsWith("ashlar:" + volume + ":"))
                .filter(Attachment::living)
                .findFirst();
    }

    /** Returns the device that is mounted at a directory, or an empty string. */
    private static String mountedAt(Path directory) {
        return new Tool("findmnt", "util-linux")
                .end("--noheadings", "--output=SOURCE", "--mountpoint", directory.toString())
                .output()
                .strip();
    }

    /** Resolves symbolic links, as systemd requires. The directory need not exist. */
    private static Path resolved(Path directory) throws IOException {
        return directory.toFile().getCanonicalFile().toPath();
    }

    private static Fstab fstab() throws IOException {
        try {
            return new Fstab(Files.exists(FSTAB) ? Files.readString(FSTAB) : "");
        } catch (CharacterCodingException e) {
            throw new StorageException(ErrorCode.INVALID, FSTAB + " is not in UTF-8", e);
        }
    }

    /** Keeps the file's permissions, because other lines may hold passwords. */
    private static void write(Fstab table) throws IOException {
        Path file = resolved(FSTAB);
        Path next = Files.createTempFile(file.getParent(), "fstab", ".next");
        try {
            Files.setPosixFilePermissions(
                    next,
                    Files.exists(file)
                            ? Files.getPosixFilePermissions(file)
                            : PosixFilePermissions.fromString("rw-r--r--"));
            Files.writeString(next, table.text(), StandardOpenOption.SYNC);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.syncNames(file.resolveSibling("."));
        } finally {
            Files.deleteIfExists(next);
        }
    }

    private interface Change<T> {
        T make() throws IOException;
    }

    private static <T> T locked(Change<T> change) {
        if (!Systemctl.isAvailable() || !Files.isWritable(CONFIGS)) {
            throw new StorageException(
                    ErrorCode.INVALID, "this command needs root, systemd and Ashlar's package");
        }
        try (FileChannel lock =
                FileChannel.open(LOCK, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            return change.make();
        } catch (IOException e) {
            throw StorageException.io("cannot change this machine's mounts", e);
        }
    }
}
