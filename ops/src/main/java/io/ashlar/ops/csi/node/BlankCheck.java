package io.ashlar.ops.csi.node;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Checks that a disk is blank before it is formatted. Asking {@code blkid} for a file system
 * signature is not enough, because {@code blkid} also finds no signature on an unreadable disk, or
 * on a raw disk that holds a database.
 */
final class BlankCheck {

    /** Bytes checked at each end of the disk, where signatures and headers are located. */
    private static final int CHECKED_BYTES = 4 << 20;

    private BlankCheck() {}

    /**
     * Whether the first and last 4 MiB of a disk contain only zeros.
     *
     * @throws StorageException {@code IO} if they cannot be read
     */
    static boolean isBlank(Path disk) {
        try (FileChannel channel = FileChannel.open(disk, StandardOpenOption.READ)) {
            long size = channel.size();
            int length = (int) Math.min(size, CHECKED_BYTES);
            return zeros(channel, 0, length) && zeros(channel, size - length, length);
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.IO,
                    "cannot check whether %s contains data: %s".formatted(disk, Reason.of(e)),
                    e);
        }
    }

    private static boolean zeros(FileChannel channel, long from, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, from + bytes.position()) < 0) {
                throw new EOFException(
                        "unexpected end of the disk at byte " + (from + bytes.position()));
            }
        }
        return bytes.flip().mismatch(ByteBuffer.allocate(length)) < 0;
    }
}
