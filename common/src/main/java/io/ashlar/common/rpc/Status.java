package io.ashlar.common.rpc;

/** The gRPC status codes of failed calls. */
public enum Status {
    /** The caller cancelled the call. */
    CANCELLED(1),
    /** An unexpected error. */
    UNKNOWN(2),
    /** The request is invalid, whatever the state of the system. */
    INVALID_ARGUMENT(3),
    /** The call timed out. It may still take effect. */
    DEADLINE_EXCEEDED(4),
    /** The requested object does not exist. */
    NOT_FOUND(5),
    /** The object exists, and is incompatible with the request. */
    ALREADY_EXISTS(6),
    /** The caller lacks permission. */
    PERMISSION_DENIED(7),
    /** There is not enough capacity. */
    RESOURCE_EXHAUSTED(8),
    /** The system is not in the state that the call requires. */
    FAILED_PRECONDITION(9),
    /** The call conflicts with another one. Retry later. */
    ABORTED(10),
    /** A value is outside the supported range. */
    OUT_OF_RANGE(11),
    /** There is no such method. */
    UNIMPLEMENTED(12),
    /** An internal error in the server. */
    INTERNAL(13),
    /** The service is temporarily unavailable. Retry later. */
    UNAVAILABLE(14);

    private final int number;

    Status(int number) {
        this.number = number;
    }

    /** Returns the number used on the wire. */
    public int number() {
        return number;
    }

    /** Returns the status with this number, or {@code UNKNOWN} if there is none. */
    public static Status of(int number) {
        for (Status status : values()) {
            if (status.number == number) {
                return status;
            }
        }
        return UNKNOWN;
    }
}
