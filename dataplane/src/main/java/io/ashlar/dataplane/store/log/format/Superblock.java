package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import java.nio.ByteBuffer;

/**
 * A device's identity and geometry. Only the capacity ever changes, and only upwards.
 *
 * @param device the device's id
 * @param cluster the cluster that the device belongs to
 * @param capacity the maximum size of the log in bytes, a multiple of {@code segmentBytes}
 * @param segmentBytes the size of a log segment
 * @param unit the sector size that the disk writes atomically; every batch of records starts on a
 *     sector boundary, so that a synced sector is never rewritten
 */
public record Superblock(
        DeviceId device, ClusterId cluster, long capacity, int segmentBytes, int unit) {

    public static final String NAME = "device";
    public static final int MAGIC = 0x44485341; // "ASHD"
    public static final int VERSION = 1;

    public int segments() {
        return (int) (capacity / segmentBytes);
    }

    public byte[] encode() {
        return new ByteWriter()
                .uuid(device.value())
                .uuid(cluster.value())
                .u64(capacity)
                .u32(segmentBytes)
                .u32(unit)
                .toBytes();
    }

    public static Superblock decode(ByteBuffer from) {
        return new Superblock(
                new DeviceId(ByteWriter.uuid(from)),
                new ClusterId(ByteWriter.uuid(from)),
                from.getLong(),
                from.getInt(),
                from.getInt());
    }
}
