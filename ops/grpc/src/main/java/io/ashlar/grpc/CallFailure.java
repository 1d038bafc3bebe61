package io.ashlar.grpc;

import io.grpc.Status;

/** A failed gRPC call, with the status and message for the caller. */
public final class CallFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final Status status;

    /** Creates a failure with a human-readable message. */
    public CallFailure(Status status, String message) {
        super(message);
        this.status = status;
    }

    /** Returns the gRPC status. */
    public Status status() {
        return status;
    }
}
