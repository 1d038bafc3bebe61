package io.ashlar.metadata.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDBException;

/**
 * The tables of one peer in a RocksDB. One thread writes; any thread reads, each read from one
 * point of the log. Not to be closed while either is under way.
 */
public final class Store implements AutoCloseable {

    /** Of tables without snapshots: every version reads it. */
    static final int FIRST_FORMAT = 1;

    /**
     * Of tables that have, or had, snapshots. An earlier version would not see them, and end a
     * volume without its snapshots, so it is to refuse these tables.
     */
    static final int FORMAT = 2;

    static final byte[] FORMAT_KEY = Keys.text("format");
    private static final byte[] APPLIED_KEY = Keys.text("applied");

    /** As {@link #APPLIED_KEY}, of the indexes: a version that does not know them leaves it. */
    private static final byte[] INDEXED_KEY = Keys.text("indexed");

    private final Database database;

    // Replaced under this store's lock, together with the write that outdates them.
    private CachedTable<ServerId, ServerRow> servers = new CachedTable<>();
    private CachedTable<DeviceId, DeviceRow> devices = new CachedTable<>();

    private Store(Database database) {
        this.database = database;
    }

    /**
     * Opens the tables in a directory; makes empty ones where there are none.
     *
     * @throws StorageException {@code WRONG_VERSION} if another version wrote them, {@code CORRUPT}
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
                        "the tables in %s have format %d, this version reads up to %d: start the version that wrote them, or a later one"
                                .formatted(directory, format, FORMAT));
            }
        }
    }

    /** The entry up to which the tables hold the log. */
    public Applied applied() {
        return entry(APPLIED_KEY);
    }

    /** The entry up to which the indexes do; they are to be made anew if that is another one. */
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

    /** Reads the tables as they stand at one point of the log. */
    public <T> T read(Function<TablesView, T> reading) {
        SnapshotBytes bytes;
        TablesView view;
        synchronized (this) {
            bytes = new SnapshotBytes(database);
            view =
                    new StoredTables(
                            bytes,
                            servers.over(new StoredTable<>(Column.SERVERS, bytes)),
                            devices.over(new StoredTable<>(Column.DEVICES, bytes)));
        }
        try (bytes) {
            return reading.apply(view);
        }
    }

    /**
     * Changes the tables as one entry of the log says: its rows and its index are written together
     * or not at all.
     */
    public <T> T apply(Applied entry, Function<Tables, T> change) {
        try (BatchBytes bytes = new BatchBytes(database)) {
            T result = change.apply(new StoredTables(bytes));
            byte[] applied =
                    ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(entry.term())
                            .putLong(entry.index())
                            .array();
            bytes.put(Database.DEFAULT, APPLIED_KEY, applied);
            bytes.put(Database.DEFAULT, INDEXED_KEY, applied);
            write(bytes);
            return result;
        }
    }

    private void write(BatchBytes bytes) {
        if (bytes.changes(Column.SERVERS.number()) || bytes.changes(Column.DEVICES.number())) {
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
     * Makes a copy of the tables as they stand, on stable storage.
     *
     * @param directory must not exist; on the same file system
     */
    public void checkpoint(Path directory) {
        try (Checkpoint checkpoint = Checkpoint.create(database.db())) {
            checkpoint.createCheckpoint(directory.toString());
        } catch (RocksDBException e) {
            throw Database.failure("cannot make a checkpoint in " + directory, e);
        }
    }

    /**
     * Reads every table file through: a block that nobody asked for may have rotten.
     *
     * @throws StorageException {@code CORRUPT} if one has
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
