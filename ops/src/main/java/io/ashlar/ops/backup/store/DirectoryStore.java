package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.ops.fstab.MountPoints;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * An object store in a directory, with one file for each object. A write is atomic and durable: 1.
 * the file is written and synced under a temporary name; 2. it is renamed; 3. the directory is
 * synced. The loops report their progress to {@link FileRequests}.
 */
final class DirectoryStore implements ObjectStore {

    /** The name prefix of a file that is being written, or that a killed command left behind. */
    static final String TEMPORARY = ".unfinished-";

    /** Directories that file servers add, such as {@code .snapshot} and {@code @eaDir}. */
    private static final Pattern HIDDEN = Pattern.compile("[.@#].*");

    private static final Pattern FULL = Pattern.compile("No space left|quota exceeded");

    /** The most bytes that one system call reads or writes. */
    private static final int CHUNK_BYTES = 1 << 20;

    private static final int MAX_SYNC_BYTES = 16 << 20;
    private static final int MAX_SYNC_GROWTH = 4;

    /** How long a sync should take at most. It leaves a margin for a store that slows down. */
    private static final Duration SYNC_TIME = FileRequests.Limits.DEFAULT.stall().dividedBy(3);

    private final Path root;
    private final Consumer<Path> beforeRead;

    /**
     * The bytes to write between two syncs. A sync shows no progress, so this follows the speed of
     * the store: a slow store must not look hung, and a fast one needs few syncs.
     */
    private volatile int syncBytes = CHUNK_BYTES;

    /**
     * Opens an existing directory. It is not created, because a disk that is not mounted must not
     * look like an empty store.
     *
     * @throws StorageException {@code NOT_FOUND} if the directory does not exist
     */
    DirectoryStore(Path root) {
        this(root, _ -> {});
    }

    private DirectoryStore(Path root, Consumer<Path> beforeRead) {
        this.root = root;
        this.beforeRead = beforeRead;
        if (!Files.isDirectory(root)) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "there is no directory "
                            + root
                            + ": is its disk mounted? Otherwise, create it first");
        }
    }

    /**
     * Opens a directory so that a request fails if the file system hangs.
     *
     * @param beforeRead an action on each file that is to be read
     */
    static ObjectStore open(Path root, FileRequests.Limits limits, Consumer<Path> beforeRead) {
        return new InterceptedStore(
                new FileRequests("the store", root, limits),
                () -> {
                    DirectoryStore store = new DirectoryStore(root, beforeRead);
                    try {
                        store.requireMounted(MountPoints.read());
                    } catch (IOException e) {
                        throw store.failed(e);
                    }
                    return store;
                });
    }

    /** Refuses an empty mount point, where a later mount would hide the backups. */
    void requireMounted(MountPoints mounts) throws IOException {
        Path real = root.toRealPath();
        if (!mounts.isMounted(real) && someDirectories(1).isEmpty()) {
            mounts.requireMounted(real);
        }
    }

    static boolean isTemporary(String file) {
        return file.startsWith(TEMPORARY);
    }

    private Path file(String name) {
        return root.resolve(name);
    }

    @Override
    public byte[] read(String name) {
        beforeRead.accept(file(name));
        try (FileChannel in = FileChannel.open(file(name), StandardOpenOption.READ)) {
            long size = in.size();
            if (size > Integer.MAX_VALUE - 8) {
                throw new StorageException(ErrorCode.IO, name + " is too large");
            }
            return read(name, in, 0, (int) size);
        } catch (IOException e) {
            throw unreadable(name, e);
        }
    }

    @Override
    public byte[] read(String name, long offset, int length) {
        beforeRead.accept(file(name));
        try (FileChannel in = FileChannel.open(file(name), StandardOpenOption.READ)) {
            return read(name, in, offset, length);
        } catch (IOException e) {
            throw unreadable(name, e);
        }
    }

    private static byte[] read(String name, FileChannel in, long offset, int length)
            throws IOException {
        byte[] bytes = new byte[length];
        for (int at = 0; at < length; ) {
            FileRequests.step();
            int read = in.read(chunk(bytes, at), offset + at);
            if (read < 0) {
                throw new StorageException(ErrorCode.CORRUPT, name + " is truncated");
            }
            at += read;
        }
        return bytes;
    }

    private static ByteBuffer chunk(byte[] bytes, int at) {
        return ByteBuffer.wrap(bytes, at, Math.min(CHUNK_BYTES, bytes.length - at));
    }

    @Override
    public void write(String name, byte[] bytes) {
        Path file = file(name);
        Path unfinished = file.resolveSibling(TEMPORARY + UUID.randomUUID());
        try {
            closeOlderDirectories(name);
            makeParent(file);
            writeDurably(unfinished, bytes);
            try {
                FileRequests.step();
                Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                Files.deleteIfExists(unfinished);
                throw e;
            }
            DurableFile.syncNames(parent(file));
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /**
     * Closes all directories of the store to other users, if the one of this object is still open,
     * as 0.3.0 left it. The root and what else it holds belong to the operator.
     */
    private void closeOlderDirectories(String name) throws IOException {
        Path written = root.resolve(Path.of(name).getName(0));
        if (!Files.isDirectory(written) || !PrivateFiles.isOpen(written)) {
            return;
        }
        PrivateFiles.inherit(written, root);
        if (PrivateFiles.isOpen(written)) {
            return; // this process or file system cannot change modes
        }
        for (String other : directories()) {
            FileRequests.step();
            if (other.equals("_tables") || Files.exists(file(other).resolve("store.json"))) {
                PrivateFiles.inherit(file(other), root);
            }
        }
    }

    private Path parent(Path file) {
        Path parent = file.getParent();
        return parent == null ? root : parent;
    }

    /**
     * Durably creates a file's parent directories. It never creates the store's own directory: if
     * that is missing, the store is unavailable.
     */
    private void makeParent(Path file) throws IOException {
        Path directory = parent(file);
        if (directory.equals(root) || Files.isDirectory(directory)) {
            return;
        }
        makeParent(directory);
        FileRequests.step();
        try {
            PrivateFiles.createDirectory(directory);
            PrivateFiles.inherit(directory, root);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw new NotDirectoryException(directory.toString());
            }
        }
        DurableFile.syncNames(parent(directory));
    }

    /**
     * Creates and syncs a file, and removes it if that fails, for example because the disk is full.
     */
    private void writeDurably(Path file, byte[] bytes) throws IOException {
        FileRequests.step();
        try (FileChannel out =
                PrivateFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            PrivateFiles.inherit(file, root);
            try {
                int synced = 0;
                for (int at = 0; at < bytes.length; ) {
                    FileRequests.step();
                    at += out.write(chunk(bytes, at));
                    if (at - synced >= syncBytes && at < bytes.length) {
                        syncPart(out, at - synced);
                        synced = at;
                    }
                }
                FileRequests.step();
                out.force(true);
            } catch (IOException e) {
                Files.deleteIfExists(file);
                throw e;
            }
        }
    }

    private void syncPart(FileChannel out, int bytes) throws IOException {
        long startNanos = System.nanoTime();
        out.force(false);
        syncBytes = nextSyncBytes(bytes, Duration.ofNanos(System.nanoTime() - startNanos));
    }

    /**
     * Returns the bytes that fit into {@link #SYNC_TIME} at the rate of the last sync. If the time
     * of a sync is mostly latency, the rate grows with the size, so syncs become rarer.
     */
    static int nextSyncBytes(int bytes, Duration took) {
        long fitting = bytes * SYNC_TIME.toMillis() / Math.max(1, took.toMillis());
        return Math.clamp(
                Math.min(fitting, (long) MAX_SYNC_GROWTH * bytes), CHUNK_BYTES, MAX_SYNC_BYTES);
    }

    /**
     * Lists objects. Only the error "no such file" counts as an empty directory; any other error
     * fails the listing.
     */
    @Override
    public List<Entry> list(String prefix) {
        int slash = prefix.lastIndexOf('/') + 1;
        List<Entry> entries = new ArrayList<>();
        try {
            collect(prefix.substring(0, slash), prefix.substring(slash), entries);
        } catch (IOException e) {
            throw failed(e);
        }
        entries.sort(Comparator.comparing(Entry::name));
        return entries;
    }

    private void collect(String directory, String prefix, List<Entry> entries) throws IOException {
        for (String child :
                children(directory, name -> name.startsWith(prefix), Integer.MAX_VALUE)) {
            String name = directory + child;
            Optional<BasicFileAttributes> found = attributes(name);
            if (found.isPresent() && found.get().isRegularFile()) {
                entries.add(
                        new Entry(
                                name,
                                found.get().size(),
                                found.get().lastModifiedTime().toInstant(),
                                /* archived= */ false));
            } else if (found.isPresent()
                    && found.get().isDirectory()
                    && !HIDDEN.matcher(child).matches()
                    && !Files.isSymbolicLink(file(name))) {
                collect(name + "/", "", entries);
            }
        }
    }

    private List<String> children(String directory, DirectoryStream.Filter<String> wanted, int most)
            throws IOException {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(file(directory))) {
            List<String> names = new ArrayList<>();
            for (Path child : children) {
                FileRequests.step();
                String name = String.valueOf(child.getFileName());
                if (wanted.accept(name)) {
                    names.add(name);
                }
                if (names.size() == most) {
                    break;
                }
            }
            return List.copyOf(names);
        } catch (NoSuchFileException | NotDirectoryException e) {
            requireRoot();
            return List.of();
        } catch (DirectoryIteratorException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    /** Follows symbolic links; empty if the file was deleted since it was listed. */
    private Optional<BasicFileAttributes> attributes(String name) throws IOException {
        FileRequests.step();
        try {
            return Optional.of(Files.readAttributes(file(name), BasicFileAttributes.class));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private void requireRoot() throws IOException {
        if (!Files.readAttributes(root, BasicFileAttributes.class).isDirectory()) {
            throw new NotDirectoryException(root.toString());
        }
    }

    @Override
    public List<String> directories() {
        return someDirectories(Integer.MAX_VALUE).stream().sorted().toList();
    }

    @Override
    public List<String> someDirectories(int most) {
        try {
            return children(
                    "",
                    child ->
                            !HIDDEN.matcher(child).matches()
                                    && attributes(child)
                                            .filter(BasicFileAttributes::isDirectory)
                                            .isPresent(),
                    most);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /**
     * Deletes an object durably. Otherwise a crash could bring back a backup's root after its packs
     * were deleted.
     */
    @Override
    public void delete(String name) {
        deleteAll(List.of(name));
    }

    @Override
    public void deleteAll(List<String> names) {
        try {
            Set<Path> changed = new HashSet<>();
            for (String name : names) {
                FileRequests.step();
                if (Files.deleteIfExists(file(name))) {
                    changed.add(parent(file(name)));
                }
            }
            for (Path directory : changed) {
                DurableFile.syncNames(directory);
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /**
     * Converts a read error. It counts as damage to one file only if the store's directory can
     * still be listed; otherwise the whole store has failed.
     */
    private StorageException unreadable(String name, IOException why) {
        try {
            children("", _ -> true, 1);
        } catch (IOException e) {
            return failed(why);
        }
        if (why instanceof NoSuchFileException) {
            return new StorageException(ErrorCode.NOT_FOUND, root + " has no " + name, why);
        }
        return Reason.of(why).contains("Input/output error")
                ? new StorageException(
                        ErrorCode.IO, "%s cannot be read: %s".formatted(name, Reason.of(why)), why)
                : failed(why);
    }

    private StorageException failed(IOException why) {
        String reason = Reason.of(why);
        return new StorageException(
                FULL.matcher(reason).find() ? ErrorCode.NO_SPACE : ErrorCode.UNAVAILABLE,
                "the store " + root + " fails: " + reason,
                why);
    }

    @Override
    public void close() {}
}
