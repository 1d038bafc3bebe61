package io.ashlar.metadata.model;

/**
 * A row of the usage table: the space allocated on a device. Volumes are thin-provisioned, so this
 * is the size that the mirrors can grow to, not the space that they use.
 *
 * @param mirrors the number of mirrors on the device
 * @param bytes the total size of their extents
 */
public record Usage(long mirrors, long bytes) {

    /** The usage of a device without mirrors. */
    public static final Usage NONE = new Usage(0, 0);

    /** Returns the usage with one more mirror. */
    public Usage plus(long extentBytes) {
        return new Usage(mirrors + 1, bytes + extentBytes);
    }

    /** Returns the sum of both. */
    public Usage plus(Usage other) {
        return new Usage(mirrors + other.mirrors, bytes + other.bytes);
    }

    /** Returns the usage after one mirror has grown. */
    public Usage grown(long moreBytes) {
        return new Usage(mirrors, bytes + moreBytes);
    }

    /** Returns the usage with one mirror fewer. */
    public Usage minus(long extentBytes) {
        return new Usage(mirrors - 1, bytes - extentBytes);
    }
}
