package io.ashlar.ops.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cluster.PartialFailure;
import org.junit.jupiter.api.Test;

/** Tests the cleanup of a new volume when the restore into it is interrupted. */
class NewVolumeGuardTest {

    private final StorageException cause =
            new StorageException(ErrorCode.CORRUPT, "the pack is damaged");

    private int deleted;

    private void fail() {
        throw cause;
    }

    @Test
    void isDeletedIfItIsNotFilled() {
        NewVolumeGuard volume = new NewVolumeGuard("copy", () -> deleted++, _ -> {});
        assertSame(cause, assertThrows(StorageException.class, () -> volume.fill(this::fail)));
        assertThrows(
                OutOfMemoryError.class,
                () ->
                        volume.fill(() -> {
                            throw new OutOfMemoryError("made by hand");
                        }));
        assertEquals(2, deleted);
        volume.fill(() -> {});
        assertEquals(2, deleted);
    }

    @Test
    void reportsTheFirstCauseIfTheDeletionFailsToo() {
        NewVolumeGuard volume =
                new NewVolumeGuard(
                        "copy",
                        () -> {
                            throw new StorageException(
                                    ErrorCode.UNAVAILABLE, "no peer answers; nothing was changed");
                        },
                        _ -> {});
        StorageException failure =
                assertThrows(StorageException.class, () -> volume.fill(this::fail));
        assertEquals(ErrorCode.CORRUPT, failure.code());
        assertEquals(
                "the pack is damaged; volume 'copy' is only partly restored: delete it",
                failure.getMessage());
    }

    @Test
    void aFullHeapIsNamedToo() {
        Throwable inAnotherThread = new IllegalStateException(new OutOfMemoryError("made by hand"));
        String failure =
                String.valueOf(PartialFailure.failure(inAnotherThread, "half").getMessage());
        long advisedGib = Long.parseLong(failure.replaceFirst("(?s).*-Xmx(\\d+)g.*", "$1"));
        assertTrue(advisedGib << 30 >= 2 * Runtime.getRuntime().maxMemory(), failure);
        assertTrue(failure.endsWith("; half"), failure);
    }
}
