package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.store.file.AsyncReader;
import io.ashlar.dataplane.store.file.BatchReader;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.file.WriteBehind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Predicate;

/** Wraps a device's files to inject faults and planted bugs. */
final class FaultyFiles implements DeviceFiles {

    /** Intercepts file operations. The defaults pass them through. */
    interface Fault {

        Fault NONE = new Fault() {};

        /** Skips the syncs of the files whose names match. */
        static Fault withoutSync(Predicate<String> skipped) {
            return new Fault() {
                @Override
                public void sync(String name, DeviceFile file) throws IOException {
                    if (!skipped.test(name)) {
                        file.sync();
                    }
                }
            };
        }

        default void write(String name, DeviceFile file, ByteBuffer source, long at)
                throws IOException {
            file.write(source, at);
        }

        /** Intercepts direct writes. {@code through} performs an ordinary write. */
        default WriteBehind uncached(DeviceFile file, WriteBehind through) {
            return through;
        }

        default boolean reserve(String name, DeviceFile file, long at, long length)
                throws IOException {
            return file.reserve(at, length);
        }

        default int read(String name, DeviceFile file, ByteBuffer target, long at)
                throws IOException {
            return file.read(target, at);
        }

        default Optional<CachedBytes> cached(String name, DeviceFile file, long length) {
            return file.cached(length);
        }

        /** Intercepts batched direct reads. {@code through} performs ordinary reads. */
        default Optional<BatchReader> batchReader(DeviceFile file, BatchReader through) {
            return Optional.of(through);
        }

        default Optional<AsyncReader> asyncReader(DeviceFile file) {
            return Optional.empty();
        }

        default void close(String name, DeviceFile file) throws IOException {
            file.close();
        }

        default void sync(String name, DeviceFile file) throws IOException {
            file.sync();
        }
    }

    private final DeviceFiles disk;
    private final Fault fault;

    FaultyFiles(DeviceFiles disk, Fault fault) {
        this.disk = disk;
        this.fault = fault;
    }

    @Override
    public boolean exists(String name) throws IOException {
        return disk.exists(name);
    }

    @Override
    public Optional<DeviceFile> open(String name) throws IOException {
        return disk.open(name).map(file -> new Faulty(name, file));
    }

    @Override
    public DeviceFile create(String name) throws IOException {
        return new Faulty(name, disk.create(name));
    }

    @Override
    public void syncNames() throws IOException {
        disk.syncNames();
    }

    @Override
    public String place() {
        return disk.place();
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }

    private final class Faulty implements DeviceFile {

        private final String name;
        private final DeviceFile file;

        Faulty(String name, DeviceFile file) {
            this.name = name;
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void write(ByteBuffer source, long at) throws IOException {
            fault.write(name, file, source, at);
        }

        @Override
        public WriteBehind uncached() {
            return fault.uncached(file, WriteBehind.through(this));
        }

        @Override
        public boolean reserve(long at, long length) throws IOException {
            return fault.reserve(name, file, at, length);
        }

        @Override
        public void truncate(long length) throws IOException {
            file.truncate(length);
        }

        @Override
        public long reserved() {
            return file.reserved();
        }

        @Override
        public int read(ByteBuffer target, long at) throws IOException {
            return fault.read(name, file, target, at);
        }

        @Override
        public Optional<CachedBytes> cached(long length) {
            return fault.cached(name, file, length);
        }

        @Override
        public Optional<BatchReader> batchReader() {
            return fault.batchReader(file, new PlainBatchReader(this));
        }

        @Override
        public Optional<AsyncReader> asyncReader() {
            return fault.asyncReader(file);
        }

        @Override
        public ByteSource onDisk() {
            return file.onDisk();
        }

        @Override
        public void sync() throws IOException {
            fault.sync(name, file);
        }

        @Override
        public void close() throws IOException {
            fault.close(name, file);
        }
    }
}
