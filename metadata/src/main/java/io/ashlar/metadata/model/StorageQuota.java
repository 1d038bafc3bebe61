package io.ashlar.metadata.model;

/**
 * A token's limits on what the volumes under its prefix store. 0 means no limit.
 *
 * @param storedBytes limits {@link PrefixUsage.Bytes#reserved}, and with it the bytes used
 * @param snapshots limits the number of snapshots
 * @param snapshotBytes limits {@link PrefixUsage.Bytes#snapshotData}
 */
public record StorageQuota(long storedBytes, long snapshots, long snapshotBytes) {

    /** No limits. */
    public static final StorageQuota NONE = new StorageQuota(0, 0, 0);

    /** Returns the sum of two uses. */
    public StorageQuota plus(StorageQuota more) {
        return new StorageQuota(
                storedBytes + more.storedBytes,
                snapshots + more.snapshots,
                snapshotBytes + more.snapshotBytes);
    }
}
