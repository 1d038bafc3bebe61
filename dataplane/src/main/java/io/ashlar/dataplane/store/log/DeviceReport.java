package io.ashlar.dataplane.store.log;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.store.StoredMirror;
import java.util.List;

/**
 * The result of inspecting a device offline.
 *
 * @param device the device's id
 * @param cluster the cluster that the device belongs to
 * @param capacityBytes the maximum size of the log
 * @param freeBytes the total size of the log's free segments
 * @param nextRecord the number of the log's last record plus 1
 * @param syncedThrough the number of the last log record that is known to have been synced
 * @param clean whether the device was closed cleanly
 * @param bootId the boot id of the machine that last opened the device, or empty
 * @param failed whether a write or sync had failed
 * @param mirrors the device's mirrors, in order of id
 */
public record DeviceReport(
        DeviceId device,
        ClusterId cluster,
        long capacityBytes,
        long freeBytes,
        long nextRecord,
        long syncedThrough,
        boolean clean,
        String bootId,
        boolean failed,
        List<MirrorCount> mirrors) {

    /** Copies the list. */
    public DeviceReport {
        mirrors = List.copyOf(mirrors);
    }

    /**
     * The block counts of one mirror.
     *
     * @param mirror the mirror's label, persistent state, last change and stale blocks
     * @param dataBlocks the number of blocks with data
     * @param zeroBlocks the number of allocated blocks of zeros
     * @param lostBlocks the number of blocks that are known to be damaged
     * @param oldBlocks the number of old block versions with data, which only snapshots need
     */
    public record MirrorCount(
            StoredMirror mirror,
            long dataBlocks,
            long zeroBlocks,
            long lostBlocks,
            long oldBlocks) {}
}
