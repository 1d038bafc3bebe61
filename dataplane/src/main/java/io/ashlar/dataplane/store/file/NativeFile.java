package io.ashlar.dataplane.store.file;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.ashlar.common.file.NativeFunction;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A file descriptor for operations that {@code FileChannel} lacks: direct I/O, preallocation and
 * non-blocking reads. Requires 64-bit Linux. Thread-safe, except that no call may overlap {@link
 * #close}. Callers must keep the memory that they pass alive.
 */
final class NativeFile implements AutoCloseable {

    static final boolean ARM = System.getProperty("os.arch").equals("aarch64");
    static final boolean X86 = System.getProperty("os.arch").equals("amd64");

    private static final NativeFunction OPEN = NativeFunction.named("open");
    private static final NativeFunction CLOSE = NativeFunction.named("close");
    private static final NativeFunction PREAD = NativeFunction.named("pread");
    private static final NativeFunction PREADV2 = NativeFunction.named("preadv2");
    private static final NativeFunction FALLOCATE = NativeFunction.named("fallocate");
    private static final NativeFunction STATX = NativeFunction.named("statx");
    private static final NativeFunction FSTATFS = NativeFunction.named("fstatfs");
    private static final NativeFunction MMAP = NativeFunction.named("mmap");
    private static final NativeFunction MUNMAP = NativeFunction.named("munmap");
    private static final NativeFunction MINCORE = NativeFunction.named("mincore");

    static final int CLOSE_ON_EXEC = 0x80000;
    private static final int DIRECT = ARM ? 0x10000 : 0x4000;

    private static final int READ_WRITE = 2;
    private static final int KEEP_SIZE = 1;
    private static final int NO_SPACE = 28;
    private static final int OVER_QUOTA = 122;
    private static final int TOO_LARGE = 27;

    /** Makes {@code statx} describe an open descriptor. */
    private static final int AT_EMPTY_PATH = 0x1000;

    private static final int BLOCKS = 0x400; // STATX_BLOCKS
    private static final int STATE_BYTES = 256;
    private static final int BLOCKS_AT = 48;
    private static final int BLOCK = 512;

    private static final int DIRECT_ALIGNMENT = 0x2000; // STATX_DIOALIGN
    private static final int DIRECT_ALIGNMENT_AT = 156; // stx_dio_offset_align
    private static final int LARGE_SECTOR = 4096;

    private static final int NO_WAIT = 8; // RWF_NOWAIT
    private static final int SHARED = 1; // MAP_SHARED; mapped with PROT_NONE
    private static final long NOT_MAPPED = -1;

    /** The kernel's page size. */
    static final int PAGE = (int) NativeFunction.named("getpagesize").call(0, 0);

    private final Path path;
    private final int descriptor;

    private NativeFile(Path path, int descriptor) {
        this.path = path;
        this.descriptor = descriptor;
    }

    /**
     * Opens a file for direct reads.
     *
     * @throws IOException if it cannot be opened, or its file system does not support direct I/O
     */
    static NativeFile openDirect(Path path) throws IOException {
        return open(path, DIRECT);
    }

    /** Opens a file for direct writes. */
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
            int descriptor = (int) OPEN.call(name.address(), how | CLOSE_ON_EXEC);
            if (descriptor < 0) {
                throw failed("open", path);
            }
            return new NativeFile(path, descriptor);
        }
    }

    /** Calls {@code pread} once. Returns the number of bytes read, or 0 at the end of the file. */
    int read(MemorySegment target, long at) throws IOException {
        long n = PREAD.call(descriptor, target.address(), target.byteSize(), at);
        if (n < 0) {
            throw failed("read", path);
        }
        return (int) n;
    }

    int descriptor() {
        return descriptor;
    }

    /**
     * Preallocates a range, and returns false if there is no space. Other errors, such as an
     * unsupported file system, are ignored; a later write reports them if they matter.
     */
    boolean reserve(long at, long length) {
        int failed = (int) FALLOCATE.call(descriptor, KEEP_SIZE, at, length);
        int error = failed == 0 ? 0 : NativeFunction.errno();
        return error != NO_SPACE && error != OVER_QUOTA && error != TOO_LARGE;
    }

    /** Allocates a range and extends the file to cover it. Returns false on any error. */
    boolean extend(long at, long length) {
        return (int) FALLOCATE.call(descriptor, 0, at, length) == 0;
    }

    /** Returns the number of bytes allocated to the file. */
    long reserved() throws IOException {
        return status(BLOCKS).orElseThrow(() -> failed("statx", path)).get(JAVA_LONG, BLOCKS_AT)
                * BLOCK;
    }

    /**
     * Returns the offset alignment that direct I/O requires. Assumes 4096 if the kernel does not
     * report it, which is the case before Linux 6.1 and on btrfs.
     */
    int directAlignment() {
        return status(DIRECT_ALIGNMENT)
                .map(found -> found.get(JAVA_INT, DIRECT_ALIGNMENT_AT))
                .filter(alignment -> alignment > 0)
                .orElse(LARGE_SECTOR);
    }

    /** Returns the {@code struct statx} with these fields, or empty if the call fails. */
    private Optional<MemorySegment> status(int fields) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment found = arena.allocate(STATE_BYTES, Long.BYTES);
            long nothing = arena.allocateFrom("").address();
            return (int) STATX.call(descriptor, nothing, AT_EMPTY_PATH, fields, found.address(), 0)
                            == 0
                    ? Optional.of(MemorySegment.ofArray(found.toArray(JAVA_LONG)))
                    : Optional.empty();
        }
    }

    /** Returns the magic number of the file system type. */
    long fileSystem() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment found = arena.allocate(STATE_BYTES, Long.BYTES);
            if ((int) FSTATFS.call(descriptor, found.address()) != 0) {
                throw failed("fstatfs", path);
            }
            return found.get(JAVA_LONG, 0);
        }
    }

    /** Allocates a {@code struct iovec} that points to {@code bytes}. */
    static MemorySegment vector(Arena arena, MemorySegment bytes) {
        MemorySegment vector = arena.allocate(2 * Long.BYTES, Long.BYTES);
        vector.set(JAVA_LONG, 0, bytes.address());
        vector.set(JAVA_LONG, Long.BYTES, bytes.byteSize());
        return vector;
    }

    /**
     * Reads the cached prefix of a range without blocking, and starts readahead for the rest.
     * Returns the number of bytes read, or a negative number if none were cached.
     */
    int readNow(MemorySegment vector, int length, long at) {
        vector.set(JAVA_LONG, Long.BYTES, length);
        return (int) PREADV2.call(descriptor, vector.address(), 1, at, NO_WAIT, 0);
    }

    /** Maps the start of the file without access rights, for use with {@link #resident}. */
    MemorySegment map(long length) throws IOException {
        long map = MMAP.call(0, length, 0, SHARED, descriptor, 0);
        if (map == NOT_MAPPED) {
            throw failed("map", path);
        }
        return MemorySegment.ofAddress(map);
    }

    /** Returns whether the entire range is cached. {@code pages} needs one byte per page. */
    static boolean resident(MemorySegment map, long at, int length, MemorySegment pages) {
        long from = at & -PAGE;
        int count = (int) ((at + length - from + PAGE - 1) / PAGE);
        long bytes = (long) count * PAGE;
        if ((int) MINCORE.call(map.address() + from, bytes, pages.address(), 0) != 0) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            if ((pages.get(JAVA_BYTE, i) & 1) == 0) {
                return false;
            }
        }
        return true;
    }

    /** Releases a mapping that {@link #map} returned. */
    static void unmap(MemorySegment map, long length) {
        long _ = MUNMAP.call(map.address(), length);
    }

    /** Creates an exception with the errno of this thread's last call. */
    static IOException failed(String what, Path path) {
        int error = NativeFunction.errno();
        return new IOException(what + " " + path + ": error " + error);
    }

    @Override
    public void close() {
        close(descriptor);
    }

    static void close(int descriptor) {
        long _ = CLOSE.call(descriptor, 0);
    }
}
