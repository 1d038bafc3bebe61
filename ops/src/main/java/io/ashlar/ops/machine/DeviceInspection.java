package io.ashlar.ops.machine;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;

/**
 * The on-disk state of a device that is not in use.
 *
 * @param capacity the maximum size of its log in bytes
 * @param free the bytes in unused segments
 * @param clean whether it was closed cleanly
 * @param failed whether a write or sync had failed
 * @param bootId the machine's boot id when the device was last opened
 * @param nextRecord the number that the next log record would get: one more than that of the last
 *     complete record
 * @param syncedThrough the highest record number that is known to have been synced
 * @param mirrors its mirrors, ordered by id
 */
public record DeviceInspection(
        String device,
        String cluster,
        long capacity,
        long free,
        boolean clean,
        boolean failed,
        String bootId,
        long nextRecord,
        long syncedThrough,
        List<Mirror> mirrors)
        implements Report {

    /**
     * A mirror on the device, with the data needed to rebuild the mapping tables.
     *
     * @param volumeSize the volume's size in bytes
     * @param extentIndex the extent's index in the volume
     * @param extentSize the extent's size in bytes
     * @param epoch the epoch of the mirror's newest change
     * @param seq the sequence number of the mirror's newest change
     * @param accepted the highest epoch that the mirror has accepted
     * @param suspect whether the mirror may have lost unflushed data
     * @param inSync whether the mirror belongs to the last in-sync set that it has recorded
     * @param setVersion the version of the recorded in-sync set
     * @param members the members of the recorded in-sync set
     * @param history the extent's epochs
     * @param staleBlocks the number of blocks that an unfinished resync has yet to copy
     * @param dataBlocks the number of blocks that contain data
     * @param zeroBlocks the number of allocated blocks of zeros
     * @param lostBlocks the number of blocks that are known to be damaged
     * @param snapshots the mirror's snapshots, in order
     * @param oldBlocks the number of data blocks that only snapshots need
     */
    public record Mirror(
            long id,
            long volume,
            String volumeName,
            long volumeSize,
            long extent,
            int extentIndex,
            long extentSize,
            long epoch,
            long seq,
            long accepted,
            boolean suspect,
            boolean inSync,
            long setVersion,
            List<Long> members,
            List<Epoch> history,
            long staleBlocks,
            long dataBlocks,
            long zeroBlocks,
            long lostBlocks,
            List<Snapshot> snapshots,
            long oldBlocks) {}

    /**
     * A snapshot on a mirror: its id, and the epoch and sequence number of the write position at
     * which it was taken.
     */
    public record Snapshot(long id, long epoch, long seq) {}

    /** An epoch and its first sequence number. */
    public record Epoch(long epoch, long first) {}

    @Override
    public String text() {
        TextTable facts =
                new TextTable("DEVICE", "CLUSTER", "CAPACITY", "FREE", "CLOSED", "RECORDS")
                        .row(
                                device,
                                cluster,
                                new ByteSize(capacity),
                                new ByteSize(free),
                                clean ? "cleanly" : failed ? "failed" : "uncleanly",
                                (nextRecord - 1) + " (" + syncedThrough + " synced)");
        TextTable table =
                new TextTable(
                        "MIRROR", "VOLUME", "SIZE", "EXTENT", "INDEX", "EPOCH", "SEQ", "IN SYNC",
                        "STALE", "DATA", "LOST");
        for (Mirror m : mirrors) {
            table.row(
                    m.id,
                    m.volumeName,
                    new ByteSize(m.volumeSize),
                    m.extent,
                    m.extentIndex,
                    m.epoch,
                    m.seq,
                    m.suspect ? "suspect" : m.inSync ? "yes" : "no",
                    m.staleBlocks,
                    m.dataBlocks,
                    m.lostBlocks);
        }
        boolean any = mirrors.stream().anyMatch(m -> !m.snapshots.isEmpty());
        return facts + "\n\n" + table + (any ? "\n\n" + snapshots() : "");
    }

    private TextTable snapshots() {
        TextTable table = new TextTable("MIRROR", "SNAPSHOT", "EPOCH", "SEQ");
        for (Mirror m : mirrors) {
            m.snapshots.forEach(s -> table.row(m.id, s.id, s.epoch, s.seq));
        }
        return table;
    }
}
