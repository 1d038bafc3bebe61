package io.ashlar.dataplane.nvme.protocol;

/** The errors that end a connection (FES), in the order of their codes. */
public enum FatalError {
    INVALID_HEADER_FIELD(1),
    SEQUENCE(2),
    HEADER_DIGEST(3),
    DATA_OUT_OF_RANGE(4),
    DATA_LIMIT_EXCEEDED(5),
    UNSUPPORTED_PARAMETER(6);

    private final int code;

    FatalError(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }
}
