package io.ashlar.ops.attach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class AttachmentTest {

    /** The kernel refuses to sync {@code /dev/null}. */
    @Test
    void aFailedFlushIsAnErrorButTheDeviceIsDetached() {
        AtomicBoolean detached = new AtomicBoolean();

        StorageException failure =
                assertThrows(
                        StorageException.class,
                        () ->
                                Attachment.flushAndDetach(
                                        Path.of("/dev/null"), () -> detached.set(true)));

        assertEquals(ErrorCode.IO, failure.code());
        assertTrue(detached.get());
    }
}
