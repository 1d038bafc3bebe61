package io.ashlar.dataplane.store.file;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.util.Locale;

/**
 * The C library's functions that devices need. On x86-64 and AArch64 each takes up to six integers
 * or addresses in the same registers, and ignores the rest. So one handle calls them all: linking
 * one for each signature took a tenth of a server's start. Any thread.
 */
enum SystemCall {
    OPEN,
    CLOSE,
    PREAD,
    PREADV2,
    FALLOCATE,
    STATX,
    FSTATFS,
    MMAP,
    MUNMAP,
    MINCORE,
    GETPAGESIZE,
    SYSCALL;

    private static final StructLayout STATE = Linker.Option.captureStateLayout();
    private static final long ERRNO = STATE.byteOffset(PathElement.groupElement("errno"));
    private static final ThreadLocal<MemorySegment> LAST =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(STATE));
    private static final MethodHandle CALL = link();

    private final long address =
            Linker.nativeLinker()
                    .defaultLookup()
                    .findOrThrow(name().toLowerCase(Locale.ROOT))
                    .address();

    @SuppressWarnings("restricted") // the functions above, as said there
    private static MethodHandle link() {
        return Linker.nativeLinker()
                .downcallHandle(
                        FunctionDescriptor.of(
                                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
                                JAVA_LONG),
                        Linker.Option.captureCallState("errno"));
    }

    /**
     * Calls it; the caller keeps alive what the addresses point to. Where the function returns an
     * {@code int}, only the low half of the result means anything.
     */
    long call(long a, long b, long c, long d, long e, long f) {
        MemorySegment function = MemorySegment.ofAddress(address);
        try {
            return (long) CALL.invokeExact(function, LAST.get(), a, b, c, d, e, f);
        } catch (RuntimeException | Error broken) {
            throw broken;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** The same for one of up to four arguments. */
    long call(long a, long b, long c, long d) {
        return call(a, b, c, d, 0, 0);
    }

    /** The same for one of up to two. */
    long call(long a, long b) {
        return call(a, b, 0, 0);
    }

    /** Why this thread's last call failed. */
    static int errno() {
        return LAST.get().get(JAVA_INT, ERRNO);
    }
}
