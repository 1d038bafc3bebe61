package io.ashlar.ops.host;

import io.ashlar.common.error.StorageException;
import io.ashlar.ops.tool.Tool;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Finds out what a disk holds before it is formatted. Asking {@code blkid} for a file system
 * signature is not enough, because {@code blkid} also finds no signature on an unreadable disk, or
 * on a raw disk that holds a database.
 */
public final class DiskContent {

    /** Bytes checked at each end of the disk, where signatures and headers are located. */
    private static final int CHECKED_BYTES = 4 << 20;

    private static final int NOTHING_FOUND = 2;
    private static final Tool BLKID = new Tool("blkid", "util-linux");

    private DiskContent() {}

    /** The type of content that blkid finds on a disk; empty if it finds no signature. */
    public static String type(Path disk) {
        return tag(disk, "TYPE")
                .map(type -> type.isEmpty() ? "a partition table" : type)
                .orElse("");
    }

    static boolean isFileSystem(Path disk) {
        return tag(disk, "USAGE").equals(Optional.of("filesystem"));
    }

    private static Optional<String> tag(Path disk, String name) {
        Tool.Ended found =
                BLKID.end("--probe", "--output", "value", "--match-tag", name, disk.toString());
        if (found.code() == NOTHING_FOUND) {
            return Optional.empty();
        } else if (found.code() != 0) {
            throw found.failure("blkid");
        }
        return Optional.of(found.output().strip());
    }

    /**
     * Whether the first and last 4 MiB of a disk contain only zeros.
     *
     * @throws StorageException {@code IO} if they cannot be read
     */
    public static boolean isBlank(Path disk) {
        try (FileChannel channel = FileChannel.open(disk, StandardOpenOption.READ)) {
            long size = channel.size();
            int length = (int) Math.min(size, CHECKED_BYTES);
            return zeros(channel, 0, length) && zeros(channel, size - length, length);
        } catch (IOException e) {
            throw StorageException.io("cannot check whether " + disk + " contains data", e);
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
