package io.ashlar.metadata.store;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * A walk over a range of keys. RocksDB is told where it ends: else it steps over all removed rows
 * behind it, such as old news, in search of one more.
 */
final class Scan implements AutoCloseable {
    private final byte[] from;
    private final Optional<byte[]> until;
    private final Optional<Slice> bound;
    private final ReadOptions options;

    Scan(ReadOptions base, byte[] from, Optional<byte[]> until) {
        this.from = from;
        this.until = until;
        this.bound = until.map(Slice::new);
        this.options = new ReadOptions(base);
        bound.ifPresent(options::setIterateUpperBound);
    }

    /** For the iterator, which is to be closed before this is. */
    ReadOptions options() {
        return options;
    }

    /** Visits rows until the visitor says false. Those of an unwritten batch know no bound. */
    void visit(RocksIterator rows, BiPredicate<byte[], byte[]> visitor) {
        for (rows.seek(from); rows.isValid(); rows.next()) {
            byte[] key = rows.key();
            boolean behind = until.filter(end -> Arrays.compareUnsigned(key, end) >= 0).isPresent();
            if (behind || !visitor.test(key, rows.value())) {
                return;
            }
        }
        try {
            rows.status();
        } catch (RocksDBException e) {
            throw Database.failure("cannot read the tables", e);
        }
    }

    @Override
    public void close() {
        options.close();
        bound.ifPresent(Slice::close);
    }
}
