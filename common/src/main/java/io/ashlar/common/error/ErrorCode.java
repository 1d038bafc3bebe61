package io.ashlar.common.error;

/**
 * The reasons for which a request is refused or fails. Their numbers are stable on the wire, in
 * logs and in JSON output, and are never reused.
 */
public enum ErrorCode {
    /** The request has an invalid value, name or format. Retrying does not help. */
    INVALID(1),
    /** No such volume, server, device or mirror. */
    NOT_FOUND(2),
    /** The name is taken. */
    ALREADY_EXISTS(3),
    /**
     * A precondition, such as a version or epoch, no longer holds. Read the state again before
     * retrying.
     */
    CONFLICT(4),
    /** The lease is held by a live coordinator. */
    HELD(5),
    /** The request's epoch is lower than the highest accepted one. */
    FENCED(6),
    /** No space on a device or in the cluster. */
    NO_SPACE(7),
    /** There are not enough servers or devices for the requested mirrors. */
    UNPLACEABLE(8),
    /** The metadata group, a server or a mirror is not responding. */
    UNAVAILABLE(9),
    /** A checksum does not match. */
    CORRUPT(10),
    /** The disk returned an error. */
    IO(11),
    /** The remote side belongs to another cluster. */
    WRONG_CLUSTER(12),
    /** The remote side, or a file, has a version that this one does not support. */
    WRONG_VERSION(13),
    /** The object is in use, for example an attached volume, and that prevents the change. */
    IN_USE(14),
    /** Not allowed on a read-only export, or while a volume has too few copies. */
    READ_ONLY(15),
    /**
     * Unflushed writes were lost, because all in-sync mirrors lost power (guarantee P5 in
     * protocol.md).
     */
    LOST_UNFLUSHED(16),
    /** The volume is encrypted, and its master key is not available. */
    LOCKED(17),
    /** The API token is revoked or expired, or its role or prefix does not allow the request. */
    DENIED(18),
    /** The change would exceed the quota of the API token. */
    OVER_QUOTA(19);

    private final int number;

    ErrorCode(int number) {
        this.number = number;
    }

    /** Returns the stable number. */
    public int number() {
        return number;
    }

    /** Returns the code with this number, or {@link #INVALID} for a number from a later version. */
    public static ErrorCode ofNumber(int number) {
        for (ErrorCode code : values()) {
            if (code.number == number) {
                return code;
            }
        }
        return INVALID;
    }
}
