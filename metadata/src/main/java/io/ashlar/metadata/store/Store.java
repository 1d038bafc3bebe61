package io.ashlar.metadata.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.StorageFormat;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDBException;

/**
 * The tables of one metadata peer in RocksDB. One thread writes. Any thread may read, and each read
 * sees the tables at one log index. The store must not be closed during a read or write.
 */
public final class Store implements AutoCloseable {

    static final int FIRST_FORMAT = StorageFormat.ORIGINAL.number();
    static final int FORMAT = StorageFormat.latest().number();

    static final byte[] FORMAT_KEY = Keys.text("format");
    private static final byte[] APPLIED_KEY = Keys.text("applied");

    /**
     * The key under which the last log entry that the indexes reflect is stored. A version that
     * lacks one of the indexes does not update it.
     */
    private static final byte[] INDEXED_KEY = Keys.text("indexed_4");

    /** The same for the versions that have fewer indexes. */
    private static final List<byte[]> EARLIER_INDEXED_KEYS =
            Stream.of("indexed", "indexed_2", "indexed_3").map(Keys::text).toList();

    private final Database database;
    private final StoredTables.Caches caches = new StoredTables.Caches();

    // Replaced under this store's lock, together with the write that invalidates them.
    private CachedTable<ServerId, ServerRow> servers = new CachedTable<>();
    private CachedTable<DeviceId, DeviceRow> devices = new CachedTable<>();

    private Store(Database database) {
        this.database = database;
    }

    /**
     * Opens the tables in a directory, or creates empty ones.
     *
     * @throws StorageException {@code WRONG_VERSION} if they have a later format; {@code CORRUPT}
     *     or {@code IO} if they cannot be read
     */
    public static Store open(Path directory) {
        Database database = Database.open(directory);
        try {
            checkFormat(database, directory);
        } catch (StorageException e) {
            database.close();
            throw e;
        }
        return new Store(database);
    }

    /** Makes the releases that do not know this format refuse the tables. */
    static void raiseFormat(Bytes bytes, int format) {
        if (format > FIRST_FORMAT
                && format > bytes.get(Database.DEFAULT, FORMAT_KEY).map(Keys::number).orElse(0L)) {
            bytes.put(Database.DEFAULT, FORMAT_KEY, Keys.number(format));
        }
    }

    private static void checkFormat(Database database, Path directory) {
        try (BatchBytes batch = new BatchBytes(database)) {
            Optional<byte[]> found = batch.get(Database.DEFAULT, FORMAT_KEY);
            if (found.isEmpty() && batch.get(Database.DEFAULT, APPLIED_KEY).isEmpty()) {
                batch.put(Database.DEFAULT, FORMAT_KEY, Keys.number(FIRST_FORMAT));
                batch.write();
                return;
            }
            long format = found.map(Keys::number).orElse(0L);
            if (format < FIRST_FORMAT || format > FORMAT) {
                throw new StorageException(
                        ErrorCode.WRONG_VERSION,
                        "the tables in %s have format %s, this version reads up to %s: start the version that wrote them, or a later one"
                                .formatted(directory, format, FORMAT));
            }
        }
    }

    /** Returns the last log entry that was applied. */
    public Applied applied() {
        return entry(APPLIED_KEY);
    }

    /**
     * Returns the last log entry that the indexes reflect. They must be rebuilt if it differs from
     * {@link #applied}.
     */
    public Applied indexed() {
        return entry(INDEXED_KEY);
    }

    private Applied entry(byte[] key) {
        try (SnapshotBytes bytes = new SnapshotBytes(database)) {
            return bytes.get(Database.DEFAULT, key)
                    .map(ByteBuffer::wrap)
                    .map(b -> new Applied(b.getLong(), b.getLong()))
                    .orElse(Applied.NOTHING);
        }
    }

    /** Reads a consistent view of the tables. */
    public <T> T read(Function<TablesView, T> reading) {
        SnapshotBytes bytes;
        TablesView view;
        synchronized (this) {
            bytes = new SnapshotBytes(database);
            view =
                    new StoredTables(
                            bytes,
                            caches,
                            servers.over(new StoredTable<>(Schema.SERVERS, bytes)),
                            devices.over(new StoredTable<>(Schema.DEVICES, bytes)));
        }
        try (bytes) {
            return reading.apply(view);
        }
    }

    /** Applies the changes of one log entry. Its rows and its index are written atomically. */
    public <T> T apply(Applied entry, Function<Tables, T> change) {
        try (BatchBytes bytes = new BatchBytes(database)) {
            T result = change.apply(new StoredTables(bytes, caches));
            byte[] applied =
                    ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(entry.term())
                            .putLong(entry.index())
                            .array();
            bytes.put(Database.DEFAULT, APPLIED_KEY, applied);
            EARLIER_INDEXED_KEYS.forEach(key -> bytes.put(Database.DEFAULT, key, applied));
            bytes.put(Database.DEFAULT, INDEXED_KEY, applied);
            write(bytes);
            return result;
        }
    }

    private void write(BatchBytes bytes) {
        if (bytes.changes(Column.number(Schema.SERVERS))
                || bytes.changes(Column.number(Schema.DEVICES))) {
            synchronized (this) {
                servers = new CachedTable<>();
                devices = new CachedTable<>();
                bytes.write();
            }
        } else {
            bytes.write();
        }
    }

    /**
     * Writes a durable copy of the current tables.
     *
     * @param directory the directory to create, which must not exist and must be on the same file
     *     system as the tables
     */
    public void checkpoint(Path directory) {
        try (Checkpoint checkpoint = Checkpoint.create(database.db())) {
            checkpoint.createCheckpoint(directory.toString());
        } catch (RocksDBException e) {
            throw Database.failure("cannot make a checkpoint in " + directory, e);
        }
    }

    /**
     * Verifies the checksums of all table files, to find damage in blocks that are never read.
     *
     * @throws StorageException {@code CORRUPT} if a file is damaged
     */
    public void verify() {
        try {
            database.db().verifyChecksum();
        } catch (RocksDBException e) {
            throw Database.failure("a table file is damaged", e);
        }
    }

    @Override
    public void close() {
        database.close();
    }
}
