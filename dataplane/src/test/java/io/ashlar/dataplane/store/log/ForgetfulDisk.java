package io.ashlar.dataplane.store.log;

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
 * A disk in memory that remembers every operation in order, so that what a crash after any of them
 * leaves behind can be made afterwards: synced writes whole, of the others any subset, in pieces.
 */
final class ForgetfulDisk implements DeviceFiles {

    /** What the disk writes as one; a unit that was being written when power went is garbage. */
    static final int UNIT = 512;

    /** One operation. */
    sealed interface Op {
        record Create(String name) implements Op {}

        @SuppressWarnings("ArrayRecordComponent") // never compared
        record Write(String name, long at, byte[] bytes) implements Op {}

        /** Durable at once: that is the worse case, for a file that stays long harms nobody. */
        record Truncate(String name, long length) implements Op {}

        record Sync(String name) implements Op {}

        record SyncNames() implements Op {}
    }

    private final Map<String, SharedBytes> start;
    private final Map<String, SharedBytes> files;
    private final List<Op> ops = new ArrayList<>();
    private final List<Bit> rotten = new ArrayList<>();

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

    /** Nobody will ask what a crash before now would have left. */
    void forget() {
        ops.clear();
    }

    /** What is there now, as if all of it were synced; independent of this. */
    ForgetfulDisk settled() {
        return new ForgetfulDisk(copy(files));
    }

    /** How a crash treats writes that were not synced. */
    interface Fate {
        /**
         * How many units of a write, from its start, are there; {@code ~n}: then one of garbage.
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

    /** Goes through the operations from the first, and makes what a crash at each place leaves. */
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

        /** What a crash here leaves. */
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

    /** The unit at which the write stopped holds neither the old nor the new. */
    private static void spoil(Map<String, SharedBytes> left, Op.Write write, int kept) {
        // A whole unit: what the write leaves of it alone is lost with the rest.
        int from = (int) ((write.at + (long) kept * UNIT) / UNIT * UNIT);
        file(left, write.name).fill(from, from + UNIT, (byte) 0xdd);
    }

    /** The first bytes of a write. */
    private static void put(Map<String, SharedBytes> files, Op.Write write, int bytes) {
        file(files, write.name).write(write.at, write.bytes, bytes);
    }

    private static SharedBytes file(Map<String, SharedBytes> files, String name) {
        return files.computeIfAbsent(name, _ -> new SharedBytes());
    }

    /** Turns over one bit. */
    void flip(String name, long bit) {
        file(files, name).flip(bit);
    }

    /** Turns over one bit on the disk, while the page cache has it right. */
    void rotUnderCache(String name, long bit) {
        rotten.add(new Bit(name, bit));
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
            return files.getOrDefault(name, new SharedBytes()).read(target, at);
        }

        @Override
        public Optional<CachedBytes> cached(long length) {
            return Optional.empty();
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
