package io.ashlar.ops.backup.store;

import io.ashlar.common.file.NativeFunction;
import java.lang.foreign.Arena;
import java.nio.file.Path;

/**
 * Evicts files from the kernel's page cache, so that the next read reaches the disk or file server.
 */
final class PageCache {
    private static final int READ_ONLY_CLOSE_ON_EXEC = 0x80000;
    private static final int POSIX_FADV_DONTNEED = 4;

    private static final NativeFunction OPEN = NativeFunction.named("open");
    private static final NativeFunction POSIX_FADVISE = NativeFunction.named("posix_fadvise");
    private static final NativeFunction CLOSE = NativeFunction.named("close");

    private PageCache() {}

    /** Evicts a file. It ignores one that cannot be opened, because the read reports that. */
    static void evict(Path file) {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor =
                    (int)
                            OPEN.call(
                                    arena.allocateFrom(file.toString()).address(),
                                    READ_ONLY_CLOSE_ON_EXEC);
            if (descriptor >= 0) {
                long _ = POSIX_FADVISE.call(descriptor, 0, 0, POSIX_FADV_DONTNEED);
                long _ = CLOSE.call(descriptor, 0);
            }
        }
    }
}
