package io.ashlar.ops.nvmeclient;

/**
 * The status of a completed command.
 *
 * @param code the status code type in bits 10 to 8, and the status code in bits 7 to 0
 * @param doNotRetry whether the controller expects a repeated command to fail, too
 */
public record Status(int code, boolean doNotRetry) {

    public static final Status SUCCESS = new Status(0, false);

    /** The host's own status for a command whose controller was closed before it replied. */
    public static final Status ABORTED_BY_HOST = new Status(0x371, false);

    private static final int PATH_RELATED = 3;

    /** Decodes the last two bytes of a completion queue entry, whose lowest bit is the phase. */
    static Status decode(int field) {
        return new Status((field >>> 1) & 0x7ff, (field & 0x8000) != 0);
    }

    /** Returns whether the command succeeded. */
    public boolean succeeded() {
        return code == 0;
    }

    /** Returns whether the command may succeed on another path. */
    public boolean isPathError() {
        return code >>> 8 == PATH_RELATED;
    }

    @Override
    public String toString() {
        return "status 0x%03x%s".formatted(code, doNotRetry ? " (do not retry)" : "");
    }
}
