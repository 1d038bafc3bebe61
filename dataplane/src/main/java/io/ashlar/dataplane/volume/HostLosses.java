package io.ashlar.dataplane.volume;

/**
 * What the paths of a multipath host know about lost unflushed writes (protocol.md, P5). Both
 * numbers are values of the volume's count of losses, or 0.
 *
 * @param due the latest loss that the host must be told of
 * @param told the latest loss whose report the host is known to have received
 */
public record HostLosses(long due, long told) {

    /** No loss. */
    public static final HostLosses NONE = new HostLosses(0, 0);

    /** Combines the knowledge of two paths. */
    public HostLosses merge(HostLosses other) {
        return new HostLosses(Math.max(due, other.due), Math.max(told, other.told));
    }
}
