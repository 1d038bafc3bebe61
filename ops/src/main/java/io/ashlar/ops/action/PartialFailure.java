package io.ashlar.ops.action;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;

/** Says of work that ended in the middle why, and what it left. */
final class PartialFailure {

    private PartialFailure() {}

    /**
     * A failure for people.
     *
     * @param failure whatever it was: also then they have to know what is left
     * @param leftover in words, with the remedy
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
