package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Checksum;
import io.ashlar.dataplane.store.file.DeviceFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A marker on disk that shows how far the log has been synced. It is written after each sync, but
 * not as a part of it. Losing or tearing the marker is safe, because recovery then only
 * underestimates how much of the log was durable.
 *
 * @param through the number of the last synced record, or 0 if unknown
 * @param logBytes the length of the log file at the time of the sync
 */
public record SyncedMark(long through, long logBytes) {

    public static final String NAME = "synced";
    static final int BYTES = 32;
    public static final SyncedMark UNKNOWN = new SyncedMark(0, 0);

    private static final int MAGIC = 0x4d485341; // "ASHM"
    private static final int VERSION = 1;

    public void write(DeviceFile file) throws IOException {
        ByteBuffer mark = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        mark.putInt(MAGIC).putInt(VERSION).putLong(0).putLong(through).putLong(logBytes);
        mark.flip();
        mark.putInt(8, Checksum.of(mark));
        file.write(mark, 0);
    }

    public static SyncedMark read(DeviceFile file) throws IOException {
        ByteBuffer mark = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        if (file.read(mark, 0) < BYTES) {
            return UNKNOWN;
        }
        mark.flip();
        int stored = mark.getInt(8);
        boolean whole =
                mark.getInt(0) == MAGIC
                        && mark.getInt(4) == VERSION
                        && Checksum.of(mark.putInt(8, 0)) == stored;
        return whole ? new SyncedMark(mark.getLong(16), mark.getLong(24)) : UNKNOWN;
    }
}
