package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.store.file.BatchReader;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.DeviceFiles;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * An in-memory disk that records every operation. It can reconstruct the state after a crash at any
 * point: all synced writes, and any subset of the others, possibly torn.
 */
final class ForgetfulDisk implements DeviceFiles {

    /** The sector size. A sector that is being written during a power loss holds garbage. */
    static final int UNIT = 512;

    /** A recorded file operation. */
    sealed interface Op {
        record Create(String name) implements Op {}

        @SuppressWarnings("ArrayRecordComponent") // never compared
        record Write(String name, long at, byte[] bytes) implements Op {}

        /**
         * Modelled as durable at once. That is the worse case, because a longer file is harmless.
         */
        record Truncate(String name, long length) implements Op {}

        record Sync(String name) implements Op {}

        record SyncNames() implements Op {}
    }

    private final Map<String, SharedBytes> start;
    private final Map<String, SharedBytes> files;
    private final List<Op> ops = new ArrayList<>();
    private final List<Bit> rotten = new ArrayList<>();
    private long bytesRead;

    private record Bit(String name, long at) {}

    ForgetfulDisk() {
        this(Map.of());
    }

    private ForgetfulDisk(Map<String, SharedBytes> start) {
        this.start = start;
        this.files = copy(start);
    }

    int operations() {
        return ops.size();
    }

    /** Discards the history, when no earlier crash point is needed. */
    void forget() {
        ops.clear();
    }

    /** Returns an independent copy of the current state, with everything synced. */
    ForgetfulDisk settled() {
        return new ForgetfulDisk(copy(files));
    }

    /** Decides which unsynced writes survive a crash. */
    interface Fate {
        /**
         * Returns how many leading sectors of a write survive; {@code ~n} means n and a torn one.
         */
        int survives(int write, int units);
    }

    static final Fate ALL = (write, units) -> units;
    static final Fate NONE = (write, units) -> 0;

    static Fate random(RandomGenerator random) {
        return (write, units) ->
                switch (random.nextInt(4)) {
                    case 0 -> 0;
                    case 1 -> ~random.nextInt(units);
                    default -> units;
                };
    }

    /** Steps through the recorded operations, and builds the crash state at each point. */
    final class Cursor {

        private final Map<String, SharedBytes> durable = copy(start);
        private final List<Op.Write> loose = new ArrayList<>();
        private int done;

        int done() {
            return done;
        }

        boolean advance() {
            if (done == ops.size()) {
                return false;
            }
            switch (ops.get(done++)) {
                case Op.Create(String name) -> durable.put(name, new SharedBytes());
                case Op.Write write -> loose.add(write);
                case Op.Truncate(String name, long length) -> file(durable, name).truncate(length);
                case Op.Sync(String name) -> {
                    loose.stream()
                            .filter(w -> w.name.equals(name))
                            .forEach(w -> put(durable, w, w.bytes.length));
                    loose.removeIf(w -> w.name.equals(name));
                }
                case Op.SyncNames() -> {}
            }
            return true;
        }

        /** Returns the disk after a crash at this point. */
        ForgetfulDisk crashed(Fate fate) {
            Map<String, SharedBytes> left = copy(durable);
            for (int i = 0; i < loose.size(); i++) {
                Op.Write write = loose.get(i);
                int units = Math.ceilDiv(write.bytes.length, UNIT);
                int fated = fate.survives(i, units);
                int kept = fated < 0 ? ~fated : fated;
                int bytes = Math.min(write.bytes.length, kept * UNIT);
                if (bytes > 0) {
                    put(left, write, bytes);
                }
                if (fated < 0) {
                    spoil(left, write, kept);
                }
            }
            return new ForgetfulDisk(left);
        }
    }

    private static Map<String, SharedBytes> copy(Map<String, SharedBytes> files) {
        Map<String, SharedBytes> copy = new TreeMap<>();
        files.forEach((name, bytes) -> copy.put(name, bytes.copy()));
        return copy;
    }

    /** Fills the torn sector with data that is neither old nor new. */
    private static void spoil(Map<String, SharedBytes> left, Op.Write write, int kept) {
        // The entire sector is damaged, including bytes that the write does not cover.
        int from = (int) ((write.at + (long) kept * UNIT) / UNIT * UNIT);
        file(left, write.name).fill(from, from + UNIT, (byte) 0xdd);
    }

    /** Applies a prefix of a write. */
    private static void put(Map<String, SharedBytes> files, Op.Write write, int bytes) {
        file(files, write.name).write(write.at, write.bytes, bytes);
    }

    private static SharedBytes file(Map<String, SharedBytes> files, String name) {
        return files.computeIfAbsent(name, _ -> new SharedBytes());
    }

    /** Flips one bit. */
    void flip(String name, long bit) {
        file(files, name).flip(bit);
    }

    /** Flips one bit on the disk, and leaves the page cache intact. */
    void rotUnderCache(String name, long bit) {
        rotten.add(new Bit(name, bit));
    }

    long bytesRead() {
        return bytesRead;
    }

    byte[] content(String name) {
        return files.getOrDefault(name, new SharedBytes()).toArray();
    }

    @Override
    public boolean exists(String name) {
        return files.containsKey(name);
    }

    @Override
    public Optional<DeviceFile> open(String name) {
        return exists(name) ? Optional.of(new File(name)) : Optional.empty();
    }

    @Override
    public DeviceFile create(String name) {
        ops.add(new Op.Create(name));
        files.put(name, new SharedBytes());
        return new File(name);
    }

    @Override
    public void syncNames() {
        ops.add(new Op.SyncNames());
    }

    @Override
    public String place() {
        return "memory";
    }

    @Override
    public void close() {}

    private final class File implements DeviceFile {

        private final String name;

        File(String name) {
            this.name = name;
        }

        @Override
        public long size() {
            return files.getOrDefault(name, new SharedBytes()).length();
        }

        @Override
        public void write(ByteBuffer source, long at) {
            byte[] bytes = new byte[source.remaining()];
            source.get(bytes);
            Op.Write write = new Op.Write(name, at, bytes);
            ops.add(write);
            put(files, write, bytes.length);
        }

        @Override
        public boolean reserve(long at, long length) {
            return true;
        }

        @Override
        public void truncate(long length) {
            ops.add(new Op.Truncate(name, length));
            file(files, name).truncate(length);
        }

        @Override
        public long reserved() {
            return size();
        }

        @Override
        public int read(ByteBuffer target, long at) {
            int read = files.getOrDefault(name, new SharedBytes()).read(target, at);
            bytesRead += read;
            return read;
        }

        @Override
        public Optional<CachedBytes> cached(long length) {
            return Optional.empty();
        }

        @Override
        public Optional<BatchReader> batchReader() {
            return Optional.of(new PlainBatchReader(this));
        }

        @Override
        public ByteSource onDisk() {
            return (target, at) -> {
                SharedBytes disk = files.getOrDefault(name, new SharedBytes()).copy();
                rotten.stream()
                        .filter(bit -> bit.name.equals(name))
                        .forEach(bit -> disk.flip(bit.at));
                return disk.read(target, at);
            };
        }

        @Override
        public void sync() {
            ops.add(new Op.Sync(name));
        }

        @Override
        public void close() {}
    }
}
