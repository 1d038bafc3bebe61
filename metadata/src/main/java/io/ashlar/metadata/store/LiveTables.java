package io.ashlar.metadata.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.rocksdb.RocksDBException;

/**
 * The working copy of a metadata peer's tables. At each start it is rebuilt from the newest
 * checkpoint. The previous working copy is never reopened, because after a crash it is not known
 * which log entries it contains. Any thread may read. A lock keeps reads and rebuilds from running
 * at the same time.
 */
public final class LiveTables implements AutoCloseable {

    /** The advice to an operator whose metadata peer has damaged tables. */
    public static final String REMEDY =
            "if a majority of the peers is healthy, start this one with an empty directory: it gets the"
                    + " tables from them";

    private final Path directory;
    private final Consumer<StorageException> damage;
    private final ReadWriteLock gate = new ReentrantReadWriteLock();
    private Optional<Store> store = Optional.empty();

    /** Creates unopened tables without a damage listener, for one-time inspection. */
    public LiveTables(Path directory) {
        this(directory, _ -> {});
    }

    /**
     * Creates unopened tables.
     *
     * @param directory a directory that is used only for these tables; a rebuild deletes its
     *     content
     * @param damage the listener that is called, on the reading thread, when a file turns out to be
     *     damaged
     */
    public LiveTables(Path directory, Consumer<StorageException> damage) {
        this.directory = directory;
        this.damage = damage;
    }

    /**
     * Replaces the tables with those of a checkpoint, or with empty ones.
     *
     * @return the last log entry that they contain
     * @throws StorageException {@code CORRUPT} if a file of the checkpoint is damaged
     */
    public Applied rebuild(Optional<Path> checkpoint) {
        gate.writeLock().lock();
        try {
            store.ifPresent(Store::close);
            store = Optional.empty();
            FileTree.delete(directory);
            Files.createDirectories(directory);
            if (checkpoint.isPresent()) {
                copy(checkpoint.get());
            }
            Store opened = Store.open(directory);
            store = Optional.of(opened);
            opened.verify();
            return opened.applied();
        } catch (StorageException e) {
            throw e.code() == ErrorCode.CORRUPT ? damaged(checkpoint.orElse(directory), e) : e;
        } catch (IOException | UncheckedIOException e) {
            throw StorageException.io("cannot rebuild the tables in " + directory, e);
        } finally {
            gate.writeLock().unlock();
        }
    }

    private static StorageException damaged(Path tables, StorageException e) {
        return new StorageException(
                ErrorCode.CORRUPT,
                "the tables in %s are damaged (%s): %s".formatted(tables, e.getMessage(), REMEDY),
                e);
    }

    /** RocksDB's table files are immutable, so they are hard-linked. Other files are copied. */
    private void copy(Path checkpoint) throws IOException {
        for (Path file : FileTree.list(checkpoint)) {
            String name = file.getFileName().toString();
            Path copy = directory.resolve(name);
            if (name.endsWith(".sst")) {
                Files.createLink(copy, file);
            } else if (!name.endsWith(".md5")) {
                Files.copy(file, copy);
            }
        }
    }

    /** See {@link Store#indexed}. */
    public Applied indexed() {
        return open(Store::indexed);
    }

    /** See {@link Store#read}. */
    public <T> T read(Function<TablesView, T> reading) {
        return open(s -> s.read(reading));
    }

    /** See {@link Store#apply}. Only one thread may call this. */
    public <T> T apply(Applied entry, Function<Tables, T> change) {
        return open(s -> s.apply(entry, change));
    }

    /**
     * See {@link Store#checkpoint}.
     *
     * @param entry the entry that the checkpoint records as applied, which also covers entries that
     *     did not change the tables
     */
    public void checkpoint(Applied entry, Path target) {
        open(s -> {
            s.apply(entry, tables -> tables);
            s.checkpoint(target);
            return entry;
        });
    }

    /** See {@link Store#verify}. */
    public void verify() {
        open(s -> {
            s.verify();
            return s;
        });
    }

    private <T> T open(Function<Store, T> use) {
        gate.readLock().lock();
        try {
            return use.apply(
                    store.orElseThrow(() ->
                            new StorageException(
                                    ErrorCode.UNAVAILABLE,
                                    "this peer's mapping tables are not open: it is starting, stopping or installing a snapshot")));
        } catch (StorageException e) {
            // Only a RocksDB error means that this peer's files are damaged. A row that is intact
            // but cannot be decoded would fail on every peer.
            if (e.code() == ErrorCode.CORRUPT && e.getCause() instanceof RocksDBException) {
                damage.accept(e);
            }
            throw e;
        } finally {
            gate.readLock().unlock();
        }
    }

    @Override
    public void close() {
        gate.writeLock().lock();
        try {
            store.ifPresent(Store::close);
            store = Optional.empty();
        } finally {
            gate.writeLock().unlock();
        }
    }

    /** Preloads RocksDB's native library, so that the tables open faster. */
    public static void link() {
        NativeLibrary.load();
    }
}
