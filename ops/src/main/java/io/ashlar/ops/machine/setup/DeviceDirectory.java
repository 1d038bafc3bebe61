package io.ashlar.ops.machine.setup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.server.device.KnownDevices;
import io.ashlar.dataplane.store.log.DeviceFormat;
import io.ashlar.ops.cli.config.HostConfigFiles;
import io.ashlar.ops.daemon.DefaultCapacity;
import io.ashlar.ops.daemon.DeviceOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A directory that is to become a device.
 *
 * @param path an absolute path
 * @param size its capacity, unless the server chooses it
 */
public record DeviceDirectory(Path path, Optional<ByteSize> size) {

    private static final long MIN_BYTES = 256L << 20;

    /** Parses {@code DIR[=SIZE]}. */
    public static DeviceDirectory parse(String text) {
        int equals = text.lastIndexOf('=');
        try {
            Path path = DeviceOption.parse(text).path();
            if (path.toString().isEmpty()) {
                throw new IllegalArgumentException("the directory is missing");
            }
            var _ = HostConfigFiles.pathLine("device", path);
            return new DeviceDirectory(
                    path.toAbsolutePath().normalize(),
                    equals < 0
                            ? Optional.empty()
                            : Optional.of(ByteSize.parse(text.substring(equals + 1))));
        } catch (IllegalArgumentException e) {
            throw new StorageException(
                    ErrorCode.INVALID, "--device " + text + ": " + e.getMessage(), e);
        }
    }

    String option() {
        return path + size.map(given -> "=" + given.bytes()).orElse("");
    }

    /** Resolves the links in the part of the path that exists. */
    Path realPath() throws IOException {
        return path.toFile().getCanonicalFile().toPath();
    }

    /** Returns the id of the device that is already there. */
    Optional<DeviceId> existing() {
        return Files.isDirectory(path) ? DeviceFormat.identity(path) : Optional.empty();
    }

    /** Refuses a directory in which the server could not, or must not, format a device. */
    void requireNew() throws IOException {
        if (existing().isPresent()) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    path
                            + " holds data of an Ashlar server: give an empty directory, or keep the data with 'ashlar join --replace NAME'");
        }
        requireEmpty(path);
        long free = Files.getFileStore(KnownDevices.mountPoint(path)).getUsableSpace();
        long wanted = size.map(ByteSize::bytes).orElseGet(() -> DefaultCapacity.of(path, free));
        if (wanted > free || wanted < MIN_BYTES) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the device %s would have %d MiB: it needs at least %d MiB, and its file system has %d MiB free"
                            .formatted(path, wanted >> 20, MIN_BYTES >> 20, free >> 20));
        }
    }

    static void requireEmpty(Path directory) throws IOException {
        if (!Files.exists(directory, NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.isDirectory(directory)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    directory
                            + " is not a directory: to use a disk, mount a file system on it, and give the mount point");
        }
        try (Stream<Path> entries = Files.list(directory)) {
            Optional<Path> found = entries.filter(entry -> !entry.endsWith("lost+found")).findAny();
            if (found.isPresent()) {
                throw new StorageException(
                        ErrorCode.ALREADY_EXISTS,
                        "%s holds data, such as '%s', and must be empty"
                                .formatted(directory, found.get().getFileName()));
            }
        }
    }

    /** Gives the directory to the daemons' user, and checks that this user can write there. */
    void prepare(Account account) {
        try {
            account.own(path);
            // Linux unlinks the file as soon as it is open, so the directory stays empty.
            account.run(() ->
                    Files.newByteChannel(
                                    path.resolve("write-test"),
                                    StandardOpenOption.CREATE_NEW,
                                    StandardOpenOption.WRITE,
                                    StandardOpenOption.DELETE_ON_CLOSE)
                            .close());
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the server could not write to %s (%s): its user must own that directory, and be able to enter those above it"
                            .formatted(path, Reason.of(e)),
                    e);
        }
    }
}
