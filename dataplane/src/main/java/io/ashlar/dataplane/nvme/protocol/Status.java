package io.ashlar.dataplane.nvme.protocol;

import io.ashlar.common.error.ErrorCode;

/** The status of a completed command. */
public enum Status {
    SUCCESS(0x000, Retry.ALLOWED),
    INVALID_OPCODE(0x001, Retry.NEVER),
    INVALID_FIELD(0x002, Retry.NEVER),
    INVALID_NAMESPACE(0x00b, Retry.NEVER),
    COMMAND_SEQUENCE_ERROR(0x00c, Retry.NEVER),
    SGL_LENGTH_INVALID(0x00f, Retry.NEVER),
    SGL_TYPE_INVALID(0x011, Retry.NEVER),
    SGL_OFFSET_INVALID(0x016, Retry.NEVER),
    WRITE_PROTECTED(0x020, Retry.NEVER),
    TRANSIENT_TRANSPORT_ERROR(0x022, Retry.ALLOWED),
    LBA_OUT_OF_RANGE(0x080, Retry.NEVER),
    CAPACITY_EXCEEDED(0x081, Retry.NEVER),
    EVENT_REQUEST_LIMIT(0x105, Retry.NEVER),
    INVALID_LOG_PAGE(0x109, Retry.NEVER),
    FEATURE_NOT_SAVEABLE(0x10d, Retry.NEVER),
    FEATURE_NOT_CHANGEABLE(0x10e, Retry.NEVER),
    CONNECT_INCOMPATIBLE_FORMAT(0x180, Retry.NEVER),
    CONNECT_CONTROLLER_BUSY(0x181, Retry.ALLOWED),
    CONNECT_INVALID_PARAMETERS(0x182, Retry.NEVER),
    CONNECT_INVALID_HOST(0x184, Retry.NEVER),
    AUTHENTICATION_REQUIRED(0x191, Retry.NEVER),
    WRITE_FAULT(0x280, Retry.NEVER),
    UNRECOVERED_READ_ERROR(0x281, Retry.NEVER),
    INTERNAL_PATH_ERROR(0x300, Retry.ALLOWED),
    ANA_INACCESSIBLE(0x302, Retry.ALLOWED);

    /**
     * Whether the Do Not Retry bit (DNR) is set. Without it, Linux silently repeats a failed flush,
     * which would hide lost writes. With it, a failed reconnect removes the path for good.
     */
    private enum Retry {
        ALLOWED,
        NEVER
    }

    private static final int DO_NOT_RETRY = 1 << 14;

    /** Selects the first retry delay of Identify Controller (CRD). */
    private static final int FIRST_RETRY_DELAY = 1 << 11;

    private final int field;

    Status(int code, Retry retry) {
        this.field = (retry == Retry.NEVER ? code | DO_NOT_RETRY : code) << 1;
    }

    /**
     * Returns the last 16 bits of a completion queue entry. A host with native multipath ignores a
     * retry delay. Any other would use up its retries of a path error within milliseconds.
     */
    int field(boolean retryDelays) {
        return retryDelays && isPathError() ? field | (FIRST_RETRY_DELAY << 1) : field;
    }

    /** Returns whether the host repeats the command on another path, unseen by its programs. */
    public boolean isPathError() {
        return this == INTERNAL_PATH_ERROR || this == ANA_INACCESSIBLE;
    }

    /** Maps the error with which a volume failed an I/O command. */
    public static Status ofFailedIo(ErrorCode code, boolean read) {
        return switch (code) {
            case NO_SPACE, OVER_QUOTA -> CAPACITY_EXCEEDED;
            case READ_ONLY, DENIED -> WRITE_PROTECTED;
            case INVALID -> INVALID_FIELD;
            case UNAVAILABLE, HELD, LOCKED, FENCED, CONFLICT, WRONG_VERSION -> INTERNAL_PATH_ERROR;
            case LOST_UNFLUSHED,
                    CORRUPT,
                    IO,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    UNPLACEABLE,
                    WRONG_CLUSTER,
                    IN_USE ->
                    read ? UNRECOVERED_READ_ERROR : WRITE_FAULT;
        };
    }
}
