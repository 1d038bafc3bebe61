package io.ashlar.dataplane.store.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ashlar.common.error.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves space on btrfs, in a file that is allocated but never written. On btrfs every overwrite
 * needs new space, so even a write into preallocated space can fail when the file system is full.
 * When a write fails, a piece of the reserve file is freed and the write is retried (protocol.md,
 * guarantee P8). Thread-safe.
 */
final class Headroom {

    private static final String NAME = "headroom";

    /** Btrfs frees only entire extents, so each piece is allocated separately. */
    private static final long PIECE_BYTES = 8 << 20;

    /**
     * The extra free space that the file system must have before the reserve is refilled. Without
     * it, a refill would immediately take back the piece that was just freed.
     */
    private static final long SLACK_BYTES = 4 * PIECE_BYTES;

    private static final long BTRFS = 0x9123683EL;
    private static final Logger LOG = LoggerFactory.getLogger(Headroom.class);

    private final Path directory;
    private final Path file;

    private volatile boolean complete;
    private volatile boolean depleted;

    Headroom(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(NAME);
    }

    /** See {@link DeviceFile#keepHeadroom}. */
    boolean keep(long bytes) {
        return complete || refill(Math.ceilDiv(bytes, PIECE_BYTES) * PIECE_BYTES);
    }

    /** Returns whether headroom is missing. The device must then allocate as little as possible. */
    boolean isDepleted() {
        return depleted;
    }

    private synchronized boolean refill(long bytes) {
        try {
            complete = !isOnBtrfs() || allocate(bytes);
        } catch (IOException e) {
            LOG.debug("cannot allocate {}: {}", file, Reason.of(e));
        }
        if (complete) {
            depleted = false;
        } else {
            markDepleted();
        }
        return complete;
    }

    private void markDepleted() {
        if (!depleted) {
            LOG.warn("the file system of {} is nearly full: writes are refused", directory);
        }
        complete = false;
        depleted = true;
    }

    private boolean isOnBtrfs() {
        try (NativeFile opened = NativeFile.openCached(directory)) {
            return opened.fileSystem() == BTRFS;
        } catch (IOException | LinkageError e) {
            return Files.exists(file);
        }
    }

    private boolean allocate(long bytes) throws IOException {
        long size = allocatedBytes();
        if (size >= bytes) {
            return true;
        }
        if (directory.toFile().getUsableSpace() < bytes - size + SLACK_BYTES) {
            return false;
        }
        FileChannel.open(file, CREATE, WRITE).close();
        try (NativeFile opened = NativeFile.openToWrite(file)) {
            while (size < bytes && opened.extend(size, PIECE_BYTES)) {
                size += PIECE_BYTES;
            }
        }
        return size >= bytes;
    }

    /** Empties a sparse file first. A copy of the device has one, because it is never written. */
    private long allocatedBytes() throws IOException {
        if (!Files.exists(file)) {
            return 0;
        }
        if (isSparse()) {
            FileChannel.open(file, WRITE, TRUNCATE_EXISTING).close();
        }
        return Files.size(file);
    }

    private boolean isSparse() {
        try (NativeFile opened = NativeFile.openToWrite(file)) {
            return opened.reserved() < Files.size(file);
        } catch (IOException | LinkageError e) {
            return false; // an intact file must not be given up
        }
    }

    /** Returns one piece to the file system; false if none is left. */
    synchronized boolean release() {
        try (FileChannel channel = FileChannel.open(file, WRITE)) {
            long size = channel.size();
            markDepleted();
            channel.truncate(Math.max(0, size - PIECE_BYTES));
            channel.force(true); // btrfs frees the space when the transaction commits
            return size > 0;
        } catch (IOException e) {
            return false; // no such file, or a broken disk: report the write's own error
        }
    }
}
