package io.ashlar.ops.nvmeclient;

/** A command that sets up or queries a controller has failed, or its connection has. */
public final class CommandException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final transient Status status;

    CommandException(String what, Status status) {
        super(
                status.equals(Status.ABORTED_BY_HOST)
                        ? what + " failed: the connection was refused, closed or timed out"
                        : what + " failed with " + status);
        this.status = status;
    }

    /** Returns the command's status, or {@link Status#ABORTED_BY_HOST} if it got no reply. */
    public Status status() {
        return status;
    }
}
