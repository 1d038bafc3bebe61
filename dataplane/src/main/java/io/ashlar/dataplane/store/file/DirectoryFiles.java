package io.ashlar.dataplane.store.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.file.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives access to the files of a device in a directory. While the device is open, this class holds
 * a lock on the file {@code lock} in that directory.
 */
public final class DirectoryFiles implements DeviceFiles {

    public static final String LOCK = "lock";

    /**
     * The directories that this process has locked. Closing any descriptor of a file releases all
     * of the process's POSIX locks on it, so the lock file of an open device must not be opened
     * again.
     */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final Path held;
    private final FileChannel lock;
    private final Headroom headroom;
    private final OpenOption[] access;
    private final List<DeviceFile> opened = new ArrayList<>();

    private DirectoryFiles(Path directory, Path held, FileChannel lock, OpenOption... access) {
        this.directory = directory;
        this.held = held;
        this.headroom = new Headroom(directory);
        this.lock = lock;
        this.access = access;
    }

    /**
     * Locks the device exclusively, for reading and writing.
     *
     * @throws StorageException IN_USE if it is already locked, NOT_FOUND if the directory is
     *     missing
     */
    public static DirectoryFiles hold(Path directory) throws IOException {
        requireDirectory(directory);
        return locked(directory, false, Set.of(CREATE, WRITE), READ, WRITE);
    }

    /**
     * Opens the device read-only, under a shared lock. No file is created or changed.
     *
     * @throws StorageException IN_USE if it is open for writing, NOT_FOUND if there is no device
     */
    public static DirectoryFiles look(Path directory) throws IOException {
        requireDirectory(directory);
        try {
            return locked(directory, true, Set.of(READ), READ);
        } catch (NoSuchFileException e) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    directory
                            + " is not an Ashlar device: it has no file "
                            + LOCK
                            + "; is its disk mounted?",
                    e);
        }
    }

    private static void requireDirectory(Path directory) {
        if (!Files.isDirectory(directory)) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "device " + directory + " is not a directory: is its disk mounted?");
        }
    }

    private static DirectoryFiles locked(
            Path directory, boolean shared, Set<OpenOption> lockAccess, OpenOption... access)
            throws IOException {
        Path held = directory.toRealPath();
        if (!HELD.add(held)) {
            throw inUse(directory);
        }
        try {
            FileChannel lock = FileChannel.open(directory.resolve(LOCK), lockAccess);
            if (!lockedNow(lock, shared)) {
                lock.close();
                throw inUse(directory);
            }
            return new DirectoryFiles(directory, held, lock, access);
        } catch (IOException | RuntimeException e) {
            HELD.remove(held);
            throw e;
        }
    }

    private static boolean lockedNow(FileChannel lock, boolean shared) throws IOException {
        try {
            // The lock lasts until its channel is closed, so the FileLock need not be kept.
            return lock.tryLock(0, Long.MAX_VALUE, shared) != null;
        } catch (OverlappingFileLockException e) {
            return false; // the same directory, mounted twice
        }
    }

    private static StorageException inUse(Path directory) {
        return new StorageException(
                ErrorCode.IN_USE,
                "device "
                        + directory
                        + " is open in another process, or is listed twice: stop the other"
                        + " process, or give this server another device");
    }

    @Override
    public boolean exists(String name) {
        return Files.exists(directory.resolve(name));
    }

    @Override
    public Optional<DeviceFile> open(String name) throws IOException {
        try {
            return Optional.of(file(directory.resolve(name), access));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public DeviceFile create(String name) throws IOException {
        return file(directory.resolve(name), CREATE, TRUNCATE_EXISTING, READ, WRITE);
    }

    private DeviceFile file(Path path, OpenOption... options) throws IOException {
        DeviceFile file = new ChannelFile(path, PrivateFiles.open(path, options), headroom);
        opened.add(file);
        return file;
    }

    @Override
    public void syncNames() throws IOException {
        DurableFile.syncNames(directory);
    }

    @Override
    public String place() {
        return directory.toString();
    }

    /**
     * Releases the lock, and closes every file that was opened. The caller could not close them all
     * if opening the device failed halfway.
     */
    @Override
    public void close() throws IOException {
        for (DeviceFile file : opened) {
            file.close();
        }
        if (lock.isOpen()) {
            lock.close();
            HELD.remove(held);
        }
    }

    /** Links the native functions ahead of their first use. */
    public static void link() {
        try {
            int _ = NativeFile.PAGE;
        } catch (LinkageError e) {
            // Callers that need the functions fall back, and log that.
        }
    }
}
