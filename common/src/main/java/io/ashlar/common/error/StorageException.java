package io.ashlar.common.error;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * An operational failure, with an error code and a message that names the affected object and says
 * what to do. Only the outermost code of an event loop or request handler catches it. That code
 * either turns it into an error result or marks a mirror or device as failed.
 */
public final class StorageException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    /** Creates a failure that Ashlar detected itself. */
    public StorageException(ErrorCode code, String message) {
        super(message);
        this.code = code;
    }

    /** Creates a failure caused by a disk, a connection or a library. */
    public StorageException(ErrorCode code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    /**
     * Creates an {@code IO} failure whose message is {@code what}, a colon and the cause's reason.
     */
    public static StorageException io(String what, Throwable cause) {
        return new StorageException(ErrorCode.IO, what + ": " + Reason.of(cause), cause);
    }

    /** Creates an {@code INVALID} failure. */
    public static StorageException invalid(String message) {
        return new StorageException(ErrorCode.INVALID, message);
    }

    /** Throws an {@code INVALID} failure with this message unless the condition holds. */
    public static void require(boolean condition, String message) {
        if (!condition) {
            throw invalid(message);
        }
    }

    /** Returns the error code. */
    public ErrorCode code() {
        return code;
    }

    /** Returns a request's result; empty if the request fails with the {@code expected} code. */
    public static <T> Optional<T> unless(ErrorCode expected, Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (StorageException e) {
            if (e.code != expected) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Runs a request, and ignores a failure with the {@code expected} code. */
    public static void ignoring(ErrorCode expected, Runnable request) {
        var _ =
                unless(
                        expected,
                        () -> {
                            request.run();
                            return true;
                        });
    }
}
