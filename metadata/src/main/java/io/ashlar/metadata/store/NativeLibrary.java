package io.ashlar.metadata.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;

/**
 * Loads RocksDB's native library from a temporary file, and deletes the file immediately. RocksDB
 * itself deletes it only at a normal exit, so every kill would leave 17 MB behind.
 */
final class NativeLibrary {

    private static boolean loaded;

    private NativeLibrary() {}

    /** Loads the library, once per process. */
    static synchronized void load() {
        if (loaded) {
            return;
        }
        try {
            Path directory = Files.createTempDirectory("ashlar-rocksdb-");
            try {
                NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
                loaded = true;
            } finally {
                FileTree.delete(directory);
            }
        } catch (IOException e) {
            throw StorageException.io(
                    "cannot unpack RocksDB in the temporary directory (java.io.tmpdir)", e);
        } catch (LinkageError e) {
            throw new StorageException(
                    ErrorCode.IO,
                    "cannot run RocksDB from %s: name a directory in TMPDIR whose file system allows it (no noexec); %s"
                            .formatted(System.getProperty("java.io.tmpdir"), e.getMessage()),
                    e);
        }
    }
}
