package io.ashlar.ops.cluster;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;

/**
 * Builds the error for an operation that failed halfway. The message gives the cause and describes
 * the state that the operation left behind.
 */
public final class PartialFailure {

    private PartialFailure() {}

    /**
     * Combines a failure with a description of its consequences.
     *
     * @param failure the cause; any type is accepted, because the user always needs to know the
     *     consequences
     * @param leftover a description of the remaining state and the remedy
     */
    public static StorageException failure(Throwable failure, String leftover) {
        return new StorageException(of(failure).code(), reason(failure) + "; " + leftover, failure);
    }

    /** Returns a failure of any type as the error to report. */
    public static StorageException of(Throwable failure) {
        return failure instanceof StorageException known
                ? known
                : new StorageException(ErrorCode.IO, reason(failure), failure);
    }

    /** Describes a failure of any type. */
    public static String reason(Throwable failure) {
        if (failure instanceof StorageException) {
            return String.valueOf(failure.getMessage());
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                return "the heap is full: add -Xmx%dg to ASHLAR_JAVA_OPTS"
                        .formatted(2 * Math.ceilDiv(Runtime.getRuntime().maxMemory(), 1L << 30));
            }
        }
        return "internal error, please report it: " + failure;
    }
}
