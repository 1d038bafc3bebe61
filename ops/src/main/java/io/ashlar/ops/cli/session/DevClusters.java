package io.ashlar.ops.cli.session;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A registry of this user's running {@code ashlar dev} clusters. A command that is given no
 * metadata addresses looks here for a cluster to connect to.
 *
 * <p>Each {@code ashlar dev} process writes one file and keeps it locked. A file that is not locked
 * is ignored, so an entry becomes invalid as soon as its process ends, even in a crash. The file
 * holds the group's loopback addresses, and identifies the machine and network namespace in which
 * they are valid, because several machines or containers may share a home directory.
 */
public final class DevClusters {

    private static final Path SELF = Path.of("/proc/self");

    private final Optional<Path> directory;

    /** Opens the registry. If {@code HOME} is not set, no cluster is registered or found. */
    public DevClusters(Map<String, String> environment) {
        directory =
                Optional.ofNullable(environment.get("HOME"))
                        .filter(home -> home.startsWith("/"))
                        .map(home -> Path.of(home, ".local/state/ashlar/dev"));
    }

    /**
     * Lets other processes find a group until the result is closed or this process ends.
     *
     * @param group the addresses of the metadata peers, as {@code host:port,host:port}
     */
    public Closeable register(String group) throws IOException {
        Path parent = directory.orElseThrow(() -> new IOException("HOME is not set"));
        Files.createDirectories(parent, mode("rwx------"));
        for (Map.Entry<Path, List<String>> entry : entries(parent).entrySet()) {
            if (entry.getValue().isEmpty()) {
                Files.deleteIfExists(entry.getKey());
            }
        }
        Path file = parent.resolve(UUID.randomUUID().toString());
        FileChannel channel = FileChannel.open(file, Set.of(CREATE_NEW, WRITE), mode("rw-------"));
        Closeable registration =
                () -> {
                    try (channel) {
                        Files.deleteIfExists(file);
                    }
                };
        try {
            String text = network() + "\n" + group + "\n";
            Channels.newOutputStream(channel).write(text.getBytes(StandardCharsets.UTF_8));
            FileLock _ = channel.lock();
            return registration;
        } catch (IOException e) {
            registration.close();
            throw e;
        }
    }

    /**
     * The metadata group of the one running cluster, as {@code host:port,host:port}.
     *
     * @throws StorageException {@code INVALID} if several are running
     */
    public Optional<String> find() {
        List<String> groups = directory.map(DevClusters::groupsIn).orElse(List.of());
        if (groups.size() > 1) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "several dev clusters are running: add --metadata "
                            + String.join(" or --metadata ", groups));
        }
        return groups.stream().findFirst();
    }

    private static List<String> groupsIn(Path directory) {
        try {
            String network = network();
            return entries(directory).values().stream()
                    .filter(lines -> lines.size() == 2 && lines.getFirst().equals(network))
                    .map(List::getLast)
                    .sorted()
                    .toList();
        } catch (IOException e) {
            return List.of(); // the caller reports that no group is named
        }
    }

    /**
     * Reads all entries. The directory's permissions are checked after it is opened, so that it
     * cannot be replaced between the check and the read.
     */
    private static Map<Path, List<String>> entries(Path directory) throws IOException {
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
            if (!(stream instanceof SecureDirectoryStream<Path> files)
                    || !isPrivate(
                            files.getFileAttributeView(PosixFileAttributeView.class)
                                    .readAttributes())) {
                throw new IOException("other users can write to " + directory);
            }
            Map<Path, List<String>> entries = new HashMap<>();
            for (Path file : files) {
                entries.put(file, read(files, file.getFileName()));
            }
            return entries;
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    /**
     * Reads the lines of an entry. The result is empty if other users can write the file, or if no
     * process holds its lock.
     */
    private static List<String> read(SecureDirectoryStream<Path> entries, Path name)
            throws IOException {
        try {
            PosixFileAttributes file =
                    entries.getFileAttributeView(name, PosixFileAttributeView.class, NOFOLLOW_LINKS)
                            .readAttributes();
            if (!file.isRegularFile() || !isPrivate(file)) {
                return List.of();
            }
            try (FileChannel channel = (FileChannel) entries.newByteChannel(name, Set.of(READ))) {
                return channel.tryLock(0, Long.MAX_VALUE, /* shared= */ true) == null
                        ? Channels.newReader(channel, StandardCharsets.UTF_8).readAllLines()
                        : List.of();
            }
        } catch (NoSuchFileException e) {
            return List.of(); // its process has just ended
        }
    }

    private static boolean isPrivate(PosixFileAttributes file) throws IOException {
        return file.owner().equals(Files.getOwner(SELF))
                && !file.permissions().contains(PosixFilePermission.GROUP_WRITE)
                && !file.permissions().contains(PosixFilePermission.OTHERS_WRITE);
    }

    /** Identifies this machine's boot and this process's network namespace. */
    private static String network() throws IOException {
        return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip()
                + " "
                + Files.readSymbolicLink(SELF.resolve("ns/net"));
    }

    private static FileAttribute<?> mode(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }
}
