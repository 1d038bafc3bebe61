package io.ashlar.dataplane.store.file;

import io.ashlar.common.file.NativeFunction;
import java.io.IOException;
import java.util.Set;

/**
 * The system calls and structures of Linux native AIO, which the C library does not wrap. AIO is
 * used because containers allow it, whereas they often forbid io_uring.
 */
enum Aio {
    SETUP(206, 0),
    DESTROY(207, 1),
    SUBMIT(209, 2),
    GET_EVENTS(208, 4);

    // struct iocb
    static final int REQUEST_BYTES = 64;
    static final int TAG = 0;
    static final int READ_FLAGS = 12;
    static final int OPCODE = 16;
    static final int DESCRIPTOR = 20;
    static final int ADDRESS = 24;
    static final int LENGTH = 32;
    static final int OFFSET = 40;
    static final int FLAGS = 56;
    static final int EVENT_DESCRIPTOR = 60;
    static final int RWF_NOWAIT = 8;
    static final int IOCB_FLAG_RESFD = 1;
    static final short PREAD = 0;
    static final short PWRITE = 1;

    // struct io_event, which also starts with the tag
    static final int EVENT_BYTES = 32;
    static final int RESULT = 16;

    static final int INTERRUPTED = 4;

    /**
     * The magic numbers of ext4, XFS and btrfs, which keep the page cache coherent with direct I/O.
     * On FUSE, a read next to a direct write can leave stale data in the cache.
     */
    private static final Set<Long> COHERENT = Set.of(0xEF53L, 0x58465342L, 0x9123683EL);

    private static final NativeFunction SYSCALL = NativeFunction.named("syscall");

private final int number;

    Aio(int onX86, int onArm) {
        number = NativeFile.ARM ? onArm : onX86;
    }

    long with(long a, long b, long c, long d, long e) {
        return SYSCALL.call(number, a, b, c, d, e);
    }

    /**
     * Returns {@code file} if AIO may be used on it, and closes it otherwise.
     *
     * @throws IOException if the architecture or file system is not supported
     */
    static NativeFile supported(NativeFile file) throws IOException {
        try {
            if (!NativeFile.ARM && !NativeFile.X86) {
                throw new IOException("Linux AIO is supported only on x86-64 and AArch64");
            }
            if (!COHERENT.contains(file.fileSystem())) {
                throw new IOException("the file system is not ext4, XFS or btrfs");
            }
            return file;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }
}
