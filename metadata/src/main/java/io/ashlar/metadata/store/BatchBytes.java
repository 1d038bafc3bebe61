package io.ashlar.metadata.store;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

/** A view of the database that includes the changes of an uncommitted write batch. */
final class BatchBytes implements Bytes, AutoCloseable {

    private static final int MOST_RECENT = 4096;

    private final Database database;
    private final WriteBatchWithIndex batch = new WriteBatchWithIndex(true);
    private final ReadOptions options = new ReadOptions();

    /** Caches recently read or written rows, because an event reads the same rows repeatedly. */
    private final Map<Key, Optional<byte[]>> recent = new HashMap<>();

    private final BitSet changed = new BitSet();

    /** Not a record, which would compare the array by identity. */
    private record Key(int column, ByteBuffer bytes) {}

    BatchBytes(Database database) {
        this.database = database;
    }

    @Override
    public Optional<byte[]> get(int column, byte[] key) {
        Optional<byte[]> row = recent.get(new Key(column, ByteBuffer.wrap(key)));
        if (row == null) {
            row = read(column, key);
            remember(column, key, row);
        }
        return row;
    }

    private void remember(int column, byte[] key, Optional<byte[]> row) {
        if (recent.size() == MOST_RECENT) {
            recent.clear();
        }
        recent.put(new Key(column, ByteBuffer.wrap(key)), row);
    }

    /** Whether a row of a column family was put or removed. */
    boolean changes(int column) {
        return changed.get(column);
    }

    private Optional<byte[]> read(int column, byte[] key) {
        try {
            return Optional.ofNullable(
                    batch.getFromBatchAndDB(database.db(), database.column(column), options, key));
        } catch (RocksDBException e) {
            throw Database.failure("cannot read the tables", e);
        }
    }

    @Override
    public void scan(
            int column, byte[] from, Optional<byte[]> until, BiPredicate<byte[], byte[]> visitor) {
        // The merged iterator owns the base iterator.
        try (Scan scan = new Scan(options, from, until);
                RocksIterator rows =
                        batch.newIteratorWithBase(
                                database.column(column),
                                database.db()
                                        .newIterator(database.column(column), scan.options()))) {
            scan.visit(rows, visitor);
        }
    }

    @Override
    public void put(int column, byte[] key, byte[] row) {
        try {
            batch.put(database.column(column), key, row);
            changed.set(column);
            remember(column, key, Optional.of(row));
        } catch (RocksDBException e) {
            throw Database.failure("cannot change the tables", e);
        }
    }

    @Override
    public void remove(int column, byte[] key) {
        try {
            batch.delete(database.column(column), key);
            changed.set(column);
            remember(column, key, Optional.empty());
        } catch (RocksDBException e) {
            throw Database.failure("cannot change the tables", e);
        }
    }

    void write() {
        // RocksDB needs no write-ahead log of its own, because the Raft log serves as one.
        try (WriteOptions noWal = new WriteOptions().setDisableWAL(true)) {
            database.db().write(noWal, batch);
        } catch (RocksDBException e) {
            throw Database.failure("cannot change the tables", e);
        }
    }

    @Override
    public void close() {
        options.close();
        batch.close();
    }
}
