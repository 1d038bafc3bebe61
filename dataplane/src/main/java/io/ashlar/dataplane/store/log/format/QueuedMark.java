package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Checksum;
import io.ashlar.dataplane.store.file.DeviceFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A marker on disk that holds the number of the last log record submitted with direct I/O. The
 * kernel reports a failed direct write only to the submitting process. If that process is killed
 * before it sees the error, this marker lets recovery detect the missing records (protocol.md,
 * guarantee P5).
 *
 * <p>The marker is stored after the {@link SyncedMark}, in the same file. It need not be synced. An
 * unsynced marker is lost only if the page cache is lost, and in that case recovery assumes anyway
 * that writes were lost.
 *
 * @param through the number of the last submitted record, or 0 if none is known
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
