package io.ashlar.dataplane.store.file;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;

/**
 * A file used as {@code FileChannel} cannot: with direct I/O, or only as far as the page cache has
 * it. Linux on 64 bits. Any thread, but none while it is closed. Callers keep their memory alive.
 */
final class NativeFile implements AutoCloseable {

    static final boolean ARM = System.getProperty("os.arch").equals("aarch64");
    static final boolean X86 = System.getProperty("os.arch").equals("amd64");

    private static final int CLOSE_ON_EXEC = 0x80000;
    private static final int DIRECT = ARM ? 0x10000 : 0x4000;

    private static final int READ_WRITE = 2;
    private static final int KEEP_SIZE = 1;
    private static final int NO_SPACE = 28;
    private static final int OVER_QUOTA = 122;
    private static final int TOO_LARGE = 27;

    /** For the state of an open file, of which only the number of blocks is wanted. */
    private static final int AT_EMPTY_PATH = 0x1000; // AT_EMPTY_PATH

    private static final int BLOCKS = 0x400; // STATX_BLOCKS
    private static final int STATE_BYTES = 256;
    private static final int BLOCKS_AT = 48;
    private static final int BLOCK = 512;

    private static final int DIRECT_ALIGNMENT = 0x2000; // STATX_DIOALIGN
    private static final int DIRECT_ALIGNMENT_AT = 156; // stx_dio_offset_align
    private static final int LARGE_SECTOR = 4096;

    private static final int NO_WAIT = 8; // RWF_NOWAIT
    private static final int SHARED = 1; // MAP_SHARED, with PROT_NONE: nobody can touch it
    private static final long NOT_MAPPED = -1;

    /** What the kernel caches as one. */
    static final int PAGE = (int) SystemCall.GETPAGESIZE.call(0, 0);

    private final Path path;
    private final int descriptor;

    private NativeFile(Path path, int descriptor) {
        this.path = path;
        this.descriptor = descriptor;
    }

    /**
     * Opens a file for direct reads.
     *
     * @throws IOException if it cannot be opened, or its file system knows no direct I/O
     */
    static NativeFile openDirect(Path path) throws IOException {
        return open(path, DIRECT);
    }

    /** The same for writes. */
    static NativeFile openToWriteDirect(Path path) throws IOException {
        return open(path, READ_WRITE | DIRECT);
    }

    /**
     * Opens a file for {@link #readNow}.
     *
     * @throws IOException if it cannot be opened
     */
    static NativeFile openCached(Path path) throws IOException {
        return open(path, 0);
    }

    /**
     * Opens a file for {@link #reserve}.
     *
     * @throws IOException if it cannot be opened
     */
    static NativeFile openToWrite(Path path) throws IOException {
        return open(path, READ_WRITE);
    }

    private static NativeFile open(Path path, int how) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(path.toString());
            int descriptor = (int) SystemCall.OPEN.call(name.address(), how | CLOSE_ON_EXEC);
            if (descriptor < 0) {
                throw failed("open", path);
            }
            return new NativeFile(path, descriptor);
        }
    }

    /** Reads once; returns how many bytes, 0 at the end of the file. */
    int read(MemorySegment target, long at) throws IOException {
        long n = SystemCall.PREAD.call(descriptor, target.address(), target.byteSize(), at);
        if (n < 0) {
            throw failed("read", path);
        }
        return (int) n;
    }

    int descriptor() {
        return descriptor;
    }

    /**
     * Has the file system set space aside; false if it has none left. Whatever else keeps it from
     * doing so, as a kind of file system that cannot, is for the write to find out.
     */
    boolean reserve(long at, long length) {
        int failed = (int) SystemCall.FALLOCATE.call(descriptor, KEEP_SIZE, at, length);
        int error = failed == 0 ? 0 : SystemCall.errno();
        return error != NO_SPACE && error != OVER_QUOTA && error != TOO_LARGE;
    }

    /** Makes the file long enough for these bytes, with zeros; false if it cannot. */
    boolean extend(long at, long length) {
        return (int) SystemCall.FALLOCATE.call(descriptor, 0, at, length) == 0;
    }

    /** How many bytes the file system has given it. */
    long reserved() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment found = arena.allocate(STATE_BYTES, Long.BYTES);
            long nothing = arena.allocateFrom("").address();
            long failed =
                    SystemCall.STATX.call(
                            descriptor, nothing, AT_EMPTY_PATH, BLOCKS, found.address(), 0);
            if ((int) failed != 0) {
                throw failed("statx", path);
            }
            return found.get(JAVA_LONG, BLOCKS_AT) * BLOCK;
        }
    }

    /** What offsets of direct I/O must be multiples of. Linux tells since 6.1, and not of btrfs. */
    int directAlignment() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment found = arena.allocate(STATE_BYTES, Long.BYTES);
            long nothing = arena.allocateFrom("").address();
            long failed =
                    SystemCall.STATX.call(
                            descriptor,
                            nothing,
                            AT_EMPTY_PATH,
                            DIRECT_ALIGNMENT,
                            found.address(),
                            0);
            int alignment = (int) failed == 0 ? found.get(JAVA_INT, DIRECT_ALIGNMENT_AT) : 0;
            return alignment > 0 ? alignment : LARGE_SECTOR;
        }
    }

    /** The magic number of its file system's kind. */
    long fileSystem() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment found = arena.allocate(STATE_BYTES, Long.BYTES);
            if ((int) SystemCall.FSTATFS.call(descriptor, found.address()) != 0) {
                throw failed("fstatfs", path);
            }
            return found.get(JAVA_LONG, 0);
        }
    }

    /** What tells the kernel where bytes go. */
    static MemorySegment vector(Arena arena, MemorySegment bytes) {
        MemorySegment vector = arena.allocate(2 * Long.BYTES, Long.BYTES);
        vector.set(JAVA_LONG, 0, bytes.address());
        vector.set(JAVA_LONG, Long.BYTES, bytes.byteSize());
        return vector;
    }

    /**
     * Reads into the memory of a vector what the page cache has, and has the rest fetched; returns
     * how many bytes it read from the start, negative if none.
     */
    int readNow(MemorySegment vector, int length, long at) {
        vector.set(JAVA_LONG, Long.BYTES, length);
        return (int) SystemCall.PREADV2.call(descriptor, vector.address(), 1, at, NO_WAIT, 0);
    }

    /** Addresses for the file's first bytes, there or not, that cannot be read or written. */
    MemorySegment map(long length) throws IOException {
        long map = SystemCall.MMAP.call(0, length, 0, SHARED, descriptor, 0);
        if (map == NOT_MAPPED) {
            throw failed("map", path);
        }
        return MemorySegment.ofAddress(map);
    }

    /** Whether the page cache has all of these bytes; {@code pages} is memory for one a page. */
    static boolean resident(MemorySegment map, long at, int length, MemorySegment pages) {
        long from = at & -PAGE;
        int count = (int) ((at + length - from + PAGE - 1) / PAGE);
        long bytes = (long) count * PAGE;
        if ((int) SystemCall.MINCORE.call(map.address() + from, bytes, pages.address(), 0) != 0) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            if ((pages.get(JAVA_BYTE, i) & 1) == 0) {
                return false;
            }
        }
        return true;
    }

    /** Gives addresses back that {@link #map} gave. */
    static void unmap(MemorySegment map, long length) {
        long _ = SystemCall.MUNMAP.call(map.address(), length);
    }

    /** Of this thread's last call. */
    static IOException failed(String what, Path path) {
        int error = SystemCall.errno();
        return new IOException(what + " " + path + ": error " + error);
    }

    @Override
    public void close() {
        long _ = SystemCall.CLOSE.call(descriptor, 0);
    }
}
