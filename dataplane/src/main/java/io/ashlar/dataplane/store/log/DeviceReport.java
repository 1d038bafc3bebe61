package io.ashlar.dataplane.store.log;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.store.StoredMirror;
import java.util.List;

/**
 * The result of inspecting a device offline.
 *
 * @param device the device's id
 * @param cluster the cluster that it belongs to
 * @param capacityBytes the maximum size of its log
 * @param freeBytes the total size of its free segments
 * @param nextRecord the number that follows the log's last record
 * @param syncedThrough the highest record number that is recorded as synced
 * @param clean whether it was closed cleanly
 * @param bootId the boot id of the machine that last opened it, or empty
 * @param failed whether a write or sync had failed
 * @param mirrors its mirrors, in order of id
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
     * @param mirror its label, persistent state, last change and stale blocks
     * @param dataBlocks blocks with data
     * @param zeroBlocks allocated blocks of zeros
     * @param lostBlocks blocks that are known to be damaged
     * @param oldBlocks old versions with data that only snapshots need
     */
    public record MirrorCount(
            StoredMirror mirror,
            long dataBlocks,
            long zeroBlocks,
            long lostBlocks,
            long oldBlocks) {}
}
