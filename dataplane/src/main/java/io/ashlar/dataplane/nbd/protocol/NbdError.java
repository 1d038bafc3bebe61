package io.ashlar.dataplane.nbd.protocol;

import io.ashlar.common.error.ErrorCode;

/** The error values that the NBD specification allows in a reply. */
public enum NbdError {
    EPERM(1),
    EIO(5),
    EINVAL(22),
    ENOSPC(28),
    EOVERFLOW(75),
    ENOTSUP(95);

    private final int number;

    NbdError(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    /** Maps a volume's error code to the error that the client receives. */
    public static NbdError of(ErrorCode code) {
        return switch (code) {
            case NO_SPACE, OVER_QUOTA -> ENOSPC;
            case READ_ONLY, DENIED -> EPERM;
            case INVALID -> EINVAL;
            case NOT_FOUND,
                    ALREADY_EXISTS,
                    CONFLICT,
                    HELD,
                    FENCED,
                    UNPLACEABLE,
                    UNAVAILABLE,
                    CORRUPT,
                    IO,
                    WRONG_CLUSTER,
                    WRONG_VERSION,
                    IN_USE,
                    LOST_UNFLUSHED,
                    LOCKED ->
                    EIO;
        };
    }
}
