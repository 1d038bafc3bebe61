package io.ashlar.dataplane.server;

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
 * What a server remembers of its devices, in the file {@code devices.properties} of its directory:
 * which one was where, and where the file system began that it was on. So it can tell a disk that
 * is not mounted from one that was emptied: below the mount point lies another file system, and
 * what is written there fills it and is hidden as soon as the disk is back.
 *
 * <p>In a container the directory is a mount point either way. So it is remembered, too, which
 * devices were not on the file system of the server's own directory.
 */
final class KnownDevices {

    private static final String FILE = "devices.properties";

    /** Before a directory; no directory begins so. */
    private static final String SEPARATE = "apart:";

    private static final Logger LOG = LoggerFactory.getLogger(KnownDevices.class);

    private final Path file;
    private final Properties known = new Properties();

    private record Known(DeviceId device, Path mount) {}

    /** Of the server with this directory. */
    KnownDevices(Path server) {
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
     * Why a directory must not be used now: its device is missing, and what is there instead lies
     * on another file system. Changes nothing.
     */
    Optional<String> missing(Path directory) throws IOException {
        Optional<Known> was = of(directory);
        if (was.isEmpty() || DeviceFormat.replaces(directory)) {
            return Optional.empty();
        }
        Path mount = mountPoint(directory);
        boolean lostItsDisk = known.containsKey(SEPARATE + directory) && !isSeparate(mount);
        // A device that is there is used, whichever it is: only an empty folder is taken for a gap.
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

    /** A device is open, and this is where. */
    void opened(Path directory, DeviceId device) {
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
            // It serves all the same, and only a missing mount would go unnoticed.
            LOG.warn("{} cannot be written: {}", file, Reason.of(e));
        }
    }

    /** Where the file system begins on which a path is, or would be made. */
    static Path mountPoint(Path path) throws IOException {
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

    /** The root is its own. */
    private static Path parent(Path path) {
        Path parent = path.getParent();
        return parent == null ? path : parent;
    }

    private static Object fileSystem(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev", LinkOption.NOFOLLOW_LINKS);
    }
}
