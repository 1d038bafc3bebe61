package io.ashlar.dataplane.server.device;

import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.Reason;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.store.log.DeviceFormat;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers which device was in each directory, and under which mount point, in the file {@code
 * devices.properties} of the server's directory. With this record, the server can tell whether a
 * directory is empty because its disk is not mounted, or because the disk was wiped. It must not
 * format the directory of an unmounted disk: the new device would fill the underlying file system,
 * and its data would be hidden once the disk is mounted.
 *
 * <p>In a container, the directory is a mount point whether or not its disk is mounted on the host.
 * The file therefore also records which devices were on a different file system than the server's
 * own directory.
 */
public final class KnownDevices {

    private static final String FILE = "devices.properties";

    /** The key prefix for devices on a separate file system. No absolute path starts with it. */
    private static final String SEPARATE = "apart:";

    private static final Logger LOG = LoggerFactory.getLogger(KnownDevices.class);

    private final Path file;
    private final Properties known = new Properties();

    private record Known(DeviceId device, Path mount) {}

    /** Loads the file from the server's directory. */
    public KnownDevices(Path server) {
        this.file = server.resolve(FILE);
        try (Reader in = TextFile.open(file)) {
            known.load(in);
        } catch (NoSuchFileException e) {
            LOG.debug("{} does not exist yet", file);
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "{} cannot be read, and will be rebuilt from the devices: {}",
                    file,
                    Reason.of(e));
        }
    }

    /**
     * Checks whether a directory's disk appears to be unmounted: its device is missing, and the
     * directory is now on another file system. Returns the message for the operator in that case,
     * and empty otherwise. Changes nothing.
     */
    Optional<String> missing(Path directory) throws IOException {
        Optional<Known> was = of(directory);
        if (was.isEmpty() || DeviceFormat.replaces(directory)) {
            return Optional.empty();
        }
        Path mount = mountPoint(directory);
        boolean lostItsDisk = known.containsKey(SEPARATE + directory) && !isSeparate(mount);
        // Any formatted device is used. Only a directory without one can mean a missing mount.
        if ((mount.equals(was.get().mount) && !lostItsDisk)
                || DeviceFormat.identity(directory).isPresent()) {
            return Optional.empty();
        }
        if (mount.equals(was.get().mount)) {
            return Optional.of(
                    "device %s is missing: %s had a disk of its own, and is on the file system of %s now; mount its disk and restart the container, or give the device up with 'ashlar device replace %s'"
                            .formatted(was.get().device, directory, file.getParent(), directory));
        }
        return Optional.of(
                "device %s is missing: %s was on the file system mounted at %s, and is now on the one mounted at %s; mount its disk (no restart is needed), or give the device up with 'ashlar device replace %s'"
                        .formatted(was.get().device, directory, was.get().mount, mount, directory));
    }

    private boolean isSeparate(Path mount) throws IOException {
        return !fileSystem(mount).equals(fileSystem(mountPoint(file)));
    }

    private Optional<Known> of(Path directory) {
        String[] parts = known.getProperty(directory.toString(), "").split(" ", 2);
        try {
            return parts.length < 2
                    ? Optional.empty()
                    : Optional.of(
                            new Known(new DeviceId(UUID.fromString(parts[0])), Path.of(parts[1])));
        } catch (IllegalArgumentException e) {
            LOG.warn("{}: the entry for {} is damaged and will be rebuilt", file, directory);
            return Optional.empty();
        }
    }

    /** Records the directory and mount point of a device that was opened. */
    public void opened(Path directory, DeviceId device) {
        try {
            Path mount = mountPoint(directory);
            String now = device + " " + mount;
            boolean changed = !now.equals(known.setProperty(directory.toString(), now));
            changed |=
                    isSeparate(mount)
                            ? known.setProperty(SEPARATE + directory, "") == null
                            : known.remove(SEPARATE + directory) != null;
            if (changed) {
                StringWriter text = new StringWriter();
                known.store(text, "Where this server's devices are: DIRECTORY=DEVICE MOUNT-POINT");
                DurableFile.replace(file, text.toString());
            }
        } catch (IOException e) {
            // The device still serves. The only risk is that a missing mount goes unnoticed later.
            LOG.warn("{} cannot be written: {}", file, Reason.of(e));
        }
    }

    /** Returns the mount point of the file system on which a path is, or would be created. */
    public static Path mountPoint(Path path) throws IOException {
        Path at = path.toAbsolutePath();
        while (!Files.exists(at)) {
            at = parent(at);
        }
        at = at.toRealPath();
        while (!at.equals(parent(at)) && fileSystem(at).equals(fileSystem(parent(at)))) {
            at = parent(at);
        }
        return at;
    }

    /** Returns the parent directory, treating the root as its own parent. */
    private static Path parent(Path path) {
        Path parent = path.getParent();
        return parent == null ? path : parent;
    }

    private static Object fileSystem(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev", LinkOption.NOFOLLOW_LINKS);
    }
}
