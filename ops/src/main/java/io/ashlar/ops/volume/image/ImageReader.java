package io.ashlar.ops.volume.image;

import io.ashlar.common.error.StorageException;
import io.ashlar.ops.backup.store.SnapshotCopy;
import io.ashlar.ops.tool.IfEnded;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;

/** Reads the data of an image file. Unless it is raw, qemu-img converts one part at a time. */
record ImageReader(Tool qemuImg, DiskImage image) {

    /** The size of a part, and so the limit of the temporary file. */
    private static final long PART_BYTES = 64 << 20;

    private static final int PIECE_BYTES = 1 << 20;

    /** Writes all blocks that are not zeros. */
    void copyTo(SnapshotCopy.Target target) {
        BitSet parts = new BitSet();
        image.allocated(
                qemuImg,
                run -> {
                    if (run.data()) {
                        parts.set(
                                (int) (run.offset() / PART_BYTES),
                                (int) Math.ceilDiv(run.offset() + run.length(), PART_BYTES));
                    }
                });
        try {
            for (int part : parts.stream().toArray()) {
                long offset = part * PART_BYTES;
                if (image.isRawFile()) {
                    copy(image.file(), offset, offset, target);
                } else {
                    convert(offset, target);
                }
            }
        } catch (IOException e) {
            throw StorageException.io("cannot measure the data of " + image.file(), e);
        }
    }

    private void convert(long offset, SnapshotCopy.Target target) throws IOException {
        Path raw = Files.createTempFile("ashlar-import-", ".raw");
        try (IfEnded _ = new IfEnded(raw.toFile()::delete)) {
            String part = image.part(offset, Math.min(PART_BYTES, image.bytes() - offset));
            qemuImg.run(
                    "convert", "-O", "raw", "--image-opts", part, raw.toAbsolutePath().toString());
            copy(raw, 0, offset, target);
        } finally {
            Files.deleteIfExists(raw);
        }
    }

    private static void copy(Path raw, long position, long offset, SnapshotCopy.Target target)
            throws IOException {
        try (FileChannel file = FileChannel.open(raw)) {
            InputStream in = Channels.newInputStream(file.position(position));
            for (long done = 0; done < PART_BYTES; done += PIECE_BYTES) {
                SnapshotCopy.write(offset + done, in.readNBytes(PIECE_BYTES), target);
            }
        }
    }
}
