package io.ashlar.ops.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import org.junit.jupiter.api.function.Executable;

/** Assertions for calls that must throw a {@link StorageException}. */
public final class Failures {

    private Failures() {}

    public static String failureMessage(Executable call) {
        return String.valueOf(assertThrows(StorageException.class, call).getMessage());
    }

    public static void assertFails(ErrorCode code, Executable call) {
        assertFails(code, "", call);
    }

    /** The message must contain the cause. */
    public static void assertFails(String cause, Executable call) {
        String message = failureMessage(call);
        assertTrue(message.contains(cause), message);
    }

    public static void assertFails(ErrorCode code, String cause, Executable call) {
        StorageException failure = assertThrows(StorageException.class, call);
        assertEquals(code, failure.code(), failure::getMessage);
        assertTrue(String.valueOf(failure.getMessage()).contains(cause), failure::getMessage);
    }
}
