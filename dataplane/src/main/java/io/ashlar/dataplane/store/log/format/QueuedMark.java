package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Checksum;
import io.ashlar.dataplane.store.file.DeviceFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Records the last log record that was submitted with direct I/O. The kernel reports a failed
 * direct write only to the submitting process. If that process is killed first, this mark lets
 * recovery detect the missing records (protocol.md, P5). The mark follows the {@link SyncedMark} in
 * its file, and only needs to last as long as the page cache.
 *
 * @param through the record's number, or 0 if none is known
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
