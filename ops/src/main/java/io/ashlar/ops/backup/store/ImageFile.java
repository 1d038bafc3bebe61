package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.ops.tool.IfEnded;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A sparse raw image that a backup is restored to. It has a temporary name until it is complete and
 * durable, and only its owner can read it.
 */
public final class ImageFile implements RestoreTarget, AutoCloseable {
    private final Path file;
    private final Path temporary;
    private final FileChannel channel;
    private final IfEnded ended;

    private ImageFile(Path file, Path temporary, FileChannel channel) {
        this.file = file;
        this.temporary = temporary;
        this.channel = channel;
        this.ended = new IfEnded(() -> temporary.toFile().delete());
    }

    /**
     * Begins an image.
     *
     * @param overwrite whether {@link #commit} may replace a file
     */
    public static ImageFile create(Path name, long bytes, boolean overwrite) {
        try {
            Path file = name.toAbsolutePath();
            if (Files.exists(file)) {
                file = replaceable(name, overwrite);
            }
            Path temporary = Files.createTempFile(file.resolveSibling(""), ".ashlar-restore-", "");
            try (RandomAccessFile sparse = new RandomAccessFile(temporary.toFile(), "rw")) {
                sparse.setLength(bytes);
                return new ImageFile(
                        file, temporary, FileChannel.open(temporary, StandardOpenOption.WRITE));
            } catch (IOException e) {
                Files.deleteIfExists(temporary);
                throw e;
            }
        } catch (IOException e) {
            throw failed(name, e);
        }
    }

    private static Path replaceable(Path name, boolean overwrite) throws IOException {
        if (!Files.isRegularFile(name)) {
            throw new StorageException(ErrorCode.INVALID, name + " is not a regular file");
        }
        if (!overwrite) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    name + " exists: name another file, or add --overwrite");
        }
        return name.toRealPath();
    }

    @Override
    public void write(long offset, byte[] data, int from, int count) {
        ByteBuffer left = ByteBuffer.wrap(data, from, count);
        try {
            while (left.hasRemaining()) {
                channel.write(left, offset + left.position() - from);
            }
        } catch (IOException e) {
            throw failed(file, e);
        }
    }

    @Override
    public void flush() {
        try {
            channel.force(true);
        } catch (IOException e) {
            throw failed(file, e);
        }
    }

    /** Renames the image to its final name. The caller has flushed it. */
    public void commit() {
        try {
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.syncNames(file.resolveSibling(""));
        } catch (IOException e) {
            throw failed(file, e);
        }
    }

    /** Deletes the image unless it was committed. */
    @Override
    public void close() {
        ended.close();
        try (channel) {
            Files.deleteIfExists(temporary);
        } catch (IOException e) {
            throw failed(temporary, e);
        }
    }

    private static StorageException failed(Path file, IOException cause) {
        return StorageException.io("cannot write " + file, cause);
    }
}
