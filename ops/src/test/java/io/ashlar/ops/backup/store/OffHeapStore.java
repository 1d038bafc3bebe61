package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;

/** A store in RocksDB, so that a test of heap use measures the commands and not the store. */
final class OffHeapStore implements ObjectStore {
    private final Options options = new Options().setCreateIfMissing(true);
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final RocksDB contents;
    private final RocksDB sizes;

    OffHeapStore(Path directory) throws RocksDBException {
        contents = RocksDB.open(options, directory.resolve("contents").toString());
        sizes = RocksDB.open(options, directory.resolve("sizes").toString());
    }

    private static byte[] key(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] read(String name) {
        try {
            return Optional.ofNullable(contents.get(key(name)))
                    .orElseThrow(() -> new StorageException(ErrorCode.NOT_FOUND, name));
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public byte[] read(String name, long offset, int length) {
        return Arrays.copyOfRange(read(name), (int) offset, (int) offset + length);
    }

    @Override
    public void write(String name, byte[] bytes) {
        try {
            contents.put(unlogged, key(name), bytes);
            sizes.put(
                    unlogged,
                    key(name),
                    ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public List<Entry> list(String prefix) {
        List<Entry> entries = new ArrayList<>();
        try (RocksIterator objects = sizes.newIterator()) {
            for (objects.seek(key(prefix)); objects.isValid(); objects.next()) {
                String name = new String(objects.key(), StandardCharsets.UTF_8);
                if (!name.startsWith(prefix)) {
                    break;
                }
                entries.add(
                        new Entry(
                                name,
                                ByteBuffer.wrap(objects.value()).getInt(),
                                Instant.now(),
                                false));
            }
        }
        return entries;
    }

    @Override
    public void delete(String name) {
        try {
            sizes.delete(unlogged, key(name));
            contents.delete(unlogged, key(name));
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        contents.close();
        sizes.close();
        unlogged.close();
        options.close();
    }
}
