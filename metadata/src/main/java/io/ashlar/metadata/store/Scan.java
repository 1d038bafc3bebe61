package io.ashlar.metadata.store;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Scans a key range in RocksDB, with the end of the range set as the iterator's upper bound.
 * Without that bound, RocksDB would search for the next row beyond the range, and step over all
 * tombstones there, such as those of old cluster events.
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

    /** Returns the options for the iterator, which must be closed before this scan. */
    ReadOptions options() {
        return options;
    }

    /**
     * Visits rows while the visitor returns true. The bound is checked here too, because an
     * uncommitted batch ignores it.
     */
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
