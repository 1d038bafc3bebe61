package io.ashlar.metadata.catalog.balance;

import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import java.util.Optional;

/**
 * A device as the planner sees it: its reported fill, and the effect of the moves that its report
 * may not show yet.
 *
 * <p>Reports lag behind moves, so a device has two fills. As a source it counts as already rid of
 * the mirrors that are leaving, and as a target it counts as already holding those that are
 * arriving. The true fill after all moves lies between the two. A move that is an improvement by
 * these values is therefore a real one.
 */
final class DeviceModel {

    /** The share of a device's concurrency limit that a mirror without data takes. */
    private static final int EMPTY_MOVE_WEIGHT = 1;

    private static final int MOVE_WEIGHT = 8;

    /** Allows four concurrent moves with data, from and to the device together. */
    private static final int MAX_WEIGHT = 4 * MOVE_WEIGHT;

    final DeviceRow row;
    final String zone;

    /** Whether the device is online, reports its space, and is on a server that is in service. */
    final boolean available;

    final long usedBytes;

    /** The used and the free bytes together, which is less than the formatted capacity. */
    final long usableBytes;

    /** What the space rule allows moves to take, if none were running. */
    private final long spareBytes;

    private long allocatedBytes;
    private long arrivingBytes;
    private long leavingBytes;
    private int weight;

    DeviceModel(
            DeviceRow row,
            String zone,
            boolean available,
            long usedBytes,
            long freeBytes,
            long spareBytes,
            long allocatedBytes) {
        this.row = row;
        this.zone = zone;
        this.available = available;
        this.usedBytes = usedBytes;
        this.usableBytes = Math.max(1, usedBytes + freeBytes);
        this.spareBytes = spareBytes;
        this.allocatedBytes = allocatedBytes;
    }

    Optional<DeviceClass> deviceClass() {
        return row.deviceClass();
    }

    /** Whether the device may receive mirrors. */
    boolean accepts() {
        return available && !row.draining();
    }

    double reportedFill() {
        return share(usedBytes);
    }

    double fillAsSource() {
        return share(Math.max(0, usedBytes - leavingBytes));
    }

    double fillAsTarget() {
        return share(usedBytes + arrivingBytes);
    }

    /** Returns the free bytes that remain when the arriving mirrors are complete. */
    long freeAsTarget() {
        return usableBytes - usedBytes - arrivingBytes;
    }

    /** Returns the bytes that another move may take. */
    long spareAsTarget() {
        return spareBytes - arrivingBytes;
    }

    /** Returns these bytes as a fraction of the device. */
    double share(long bytes) {
        return (double) bytes / usableBytes;
    }

    /** Whether the overcommit limit allows one more mirror of this extent size. */
    boolean mayAllocate(long extentBytes) {
        return Placement.fits(row, allocatedBytes + extentBytes);
    }

    void allocate(long extentBytes) {
        allocatedBytes += extentBytes;
    }

    void expectArrival(long bytes) {
        arrivingBytes += bytes;
    }

    void expectRelease(long bytes) {
        leavingBytes += bytes;
    }

    /** Counts a running move of this size against the device's concurrency limit. */
    void occupy(long bytes) {
        weight += bytes == 0 ? EMPTY_MOVE_WEIGHT : MOVE_WEIGHT;
    }

    boolean busy() {
        return weight >= MAX_WEIGHT;
    }

    /** Returns the device as {@code server:path}. */
    @Override
    public String toString() {
        return row.server() + ":" + row.path();
    }
}
