package io.ashlar.metadata.model;

import java.util.Optional;

/**
 * The space of the volumes whose names begin with a prefix, including deleted ones that are kept.
 *
 * @param volumes the volumes that are not deleted
 * @param snapshots their snapshots, including deleted ones that clones keep
 * @param provisionedBytes the size of the volumes that are not deleted permanently, times their
 *     mirrors
 * @param storedLimit the highest quota of stored bytes among the prefix's tokens; 0 for no limit
 * @param bytes empty if the space of any volume is unknown
 */
public record PrefixUsage(
        String prefix,
        long volumes,
        long volumesUnknown,
        long snapshots,
        long provisionedBytes,
        long storedLimit,
        Optional<Bytes> bytes) {

    /**
     * The stored data.
     *
     * @param used what all mirrors store, including snapshots
     * @param reserved what they would store if every block of every volume were written again
     * @param snapshotData the data that snapshots refer to, counted for one mirror
     * @param recoverable the part of {@code used} in deleted volumes that can be undeleted
     */
    public record Bytes(long used, long reserved, long snapshotData, long recoverable) {}
}
