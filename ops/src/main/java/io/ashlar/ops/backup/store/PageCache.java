package io.ashlar.ops.backup.store;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/**
 * Evicts files from the kernel's page cache, so that the next read reaches the disk or file server.
 */
final class PageCache {
    private static final int READ_ONLY_CLOSE_ON_EXEC = 0x80000;
    private static final int POSIX_FADV_DONTNEED = 4;

    private static final MethodHandle OPEN =
            function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle ADVISE =
            function(
                    "posix_fadvise",
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    private static final MethodHandle CLOSE =
            function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    private PageCache() {}

    @SuppressWarnings("restricted") // links the functions above, with their exact signatures
    private static MethodHandle function(String name, FunctionDescriptor type) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
    }

    /** Evicts a file. It ignores one that cannot be opened, because the read reports that. */
    static void evict(Path file) {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor =
                    (int)
                            OPEN.invokeExact(
                                    arena.allocateFrom(file.toString()), READ_ONLY_CLOSE_ON_EXEC);
            if (descriptor >= 0) {
                int _ = (int) ADVISE.invokeExact(descriptor, 0L, 0L, POSIX_FADV_DONTNEED);
                int _ = (int) CLOSE.invokeExact(descriptor);
            }
        } catch (Throwable e) {
            throw new IllegalStateException("posix_fadvise", e); // invokeExact declares Throwable
        }
    }
}
