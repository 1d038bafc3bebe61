package io.ashlar.metadata.store;

import java.util.Optional;
import java.util.function.BiPredicate;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;

/** A read-only RocksDB snapshot, taken when this object is created. */
final class SnapshotBytes implements Bytes, AutoCloseable {

    private final Database database;
    private final Snapshot snapshot;
    private final ReadOptions options;

    SnapshotBytes(Database database) {
        this.database = database;
        this.snapshot = database.db().getSnapshot();
        this.options = new ReadOptions().setSnapshot(snapshot);
    }

    @Override
    public Optional<byte[]> get(int column, byte[] key) {
        try {
            return Optional.ofNullable(database.db().get(database.column(column), options, key));
        } catch (RocksDBException e) {
            throw Database.failure("cannot read the tables", e);
        }
    }

    @Override
    public void scan(
            int column, byte[] from, Optional<byte[]> until, BiPredicate<byte[], byte[]> visitor) {
        try (Scan scan = new Scan(options, from, until);
                RocksIterator rows =
                        database.db().newIterator(database.column(column), scan.options())) {
            scan.visit(rows, visitor);
        }
    }

    @Override
    public void put(int column, byte[] key, byte[] row) {
        throw new UnsupportedOperationException("a view is read only");
    }

    @Override
    public void remove(int column, byte[] key) {
        throw new UnsupportedOperationException("a view is read only");
    }

    @Override
    public void close() {
        options.close();
        database.db().releaseSnapshot(snapshot);
        snapshot.close();
    }
}
