package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Checksum;
import io.ashlar.dataplane.store.file.DeviceFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Through which record the log was queued for the disk, past the page cache. Only the process
 * learns that such a write has failed. If it is killed first, this mark shows the next one that the
 * log lacks something (P5). It lies behind the {@link SyncedMark}, and lasts as long as the cache.
 *
 * @param through number of the last such record; 0 if none is known
 */
public record QueuedMark(long through) {

    public static final QueuedMark NONE = new QueuedMark(0);

    private static final int MAGIC = 0x51485341; // "ASHQ"
    private static final int BYTES = 16;
    private static final int CHECKSUM_AT = 4;
    private static final int THROUGH_AT = 8;

    public void write(DeviceFile file) throws IOException {
        file.write(encode(), SyncedMark.BYTES);
    }

    private ByteBuffer encode() {
        ByteBuffer mark = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        mark.putInt(0, MAGIC).putLong(THROUGH_AT, through);
        return mark.putInt(CHECKSUM_AT, Checksum.of(mark.array(), 0, BYTES));
    }

    public static QueuedMark read(DeviceFile file) throws IOException {
        ByteBuffer found = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        int _ = file.read(found, SyncedMark.BYTES);
        QueuedMark mark = new QueuedMark(found.getLong(THROUGH_AT));
        return mark.encode().equals(found.flip()) ? mark : NONE;
    }
}
