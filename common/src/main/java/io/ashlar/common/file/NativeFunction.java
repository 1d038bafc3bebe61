package io.ashlar.common.file;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;

/**
 * A function of the C library. All functions are called through one method handle with six integer
 * arguments, because linking a handle for each signature took a tenth of a server's start-up time.
 * This works on x86-64 and AArch64, where the first six integer or pointer arguments are passed in
 * registers, and a function ignores the registers that it does not use. Thread-safe.
 */
public record NativeFunction(long address) {

    private static final StructLayout STATE = Linker.Option.captureStateLayout();
    private static final long ERRNO = STATE.byteOffset(PathElement.groupElement("errno"));
    private static final ThreadLocal<MemorySegment> LAST =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(STATE));
    private static final MethodHandle CALL = link();

    /** Looks a function up. */
    public static NativeFunction named(String name) {
        return new NativeFunction(
                Linker.nativeLinker().defaultLookup().findOrThrow(name).address());
    }

    @SuppressWarnings("restricted") // see the class comment
    private static MethodHandle link() {
        return Linker.nativeLinker()
                .downcallHandle(
                        FunctionDescriptor.of(
                                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
                                JAVA_LONG),
                        Linker.Option.captureCallState("errno"));
    }

    /**
     * Calls the function. The caller must keep all referenced memory alive. If the function returns
     * an {@code int}, only the low 32 bits of the result are valid.
     */
    public long call(long a, long b, long c, long d, long e, long f) {
        MemorySegment function = MemorySegment.ofAddress(address);
        try {
            return (long) CALL.invokeExact(function, LAST.get(), a, b, c, d, e, f);
        } catch (RuntimeException | Error broken) {
            throw broken;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Calls a function with up to four arguments. */
    public long call(long a, long b, long c, long d) {
        return call(a, b, c, d, 0, 0);
    }

    /** Calls a function with up to two arguments. */
    public long call(long a, long b) {
        return call(a, b, 0, 0);
    }

    /** Returns the errno of this thread's last call. */
    public static int errno() {
        return LAST.get().get(JAVA_INT, ERRNO);
    }
}
