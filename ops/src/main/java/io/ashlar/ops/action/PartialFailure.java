package io.ashlar.ops.action;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;

/** Builds the error for an operation that failed halfway: the cause, and the state that it left. */
final class PartialFailure {

    private PartialFailure() {}

    /**
     * Combines a failure with a description of its consequences.
     *
     * @param failure of any type, because the user needs to know the consequences in every case
     * @param leftover describes the remaining state and the remedy
     */
    static StorageException failure(Throwable failure, String leftover) {
        ErrorCode code = failure instanceof StorageException known ? known.code() : ErrorCode.IO;
        return new StorageException(code, reason(failure) + "; " + leftover, failure);
    }

    private static String reason(Throwable failure) {
        if (failure instanceof StorageException) {
            return String.valueOf(failure.getMessage());
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                return "the heap is full: add -Xmx2g to ASHLAR_JAVA_OPTS";
            }
        }
        return "internal error, please report it: " + failure;
    }
}
