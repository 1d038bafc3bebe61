package io.ashlar.ops.volume.image;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.attach.BulkExport;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.attach.ToolEndpoint;
import io.ashlar.ops.backup.store.ExtentBytes;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.backup.store.StoredBytes;
import io.ashlar.ops.tool.Tool;
import io.ashlar.ops.volume.RewriteContent;
import io.ashlar.ops.volume.RewriteTarget;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleConsumer;

/**
 * A disk image as the source of an import. It is written to the start of the volume, whose other
 * bytes stay unchanged.
 */
final class ImageContent implements RewriteContent {

    private final Tool qemuImg;
    private final DiskImage image;
    private final long bytes;
    private final long capacity;
    private final Copy copy;
    private Optional<ExtentBytes> data = Optional.empty();
    private boolean measured;

    /** Runs {@code qemu-img convert} with these operands. */
    interface Copy {
        void run(long bytes, List<String> operands, DoubleConsumer progress);
    }

    ImageContent(Tool qemuImg, DiskImage image, long capacity, Copy copy) {
        this.qemuImg = qemuImg;
        this.image = image;
        this.bytes = Math.min(image.bytes(), capacity);
        this.capacity = capacity;
        this.copy = copy;
    }

    /** Returns the format of the image that an import reads. */
    static String format(RewriteSource source) {
        return source.version().split(" ", 2)[0];
    }

    @Override
    public RewriteSource source() {
        // qemu-img writes whole sectors. A length of 0 would stand for the whole volume.
        long length = Math.max(1, Math.ceilDiv(bytes, DiskImage.SECTOR)) * DiskImage.SECTOR;
        String name = image.file().toString();
        String version = String.valueOf(image.file().toFile().lastModified());
        if (!image.file().isAbsolute()) {
            // The address of a remote image may contain credentials.
            version = Sha256.hex(name.getBytes(StandardCharsets.UTF_8));
            name = "an image from " + name.split(":", 2)[0];
        }
        return new RewriteSource(
                RewriteSource.Kind.IMPORT,
                name,
                image.format() + " " + version,
                length,
                "",
                "",
                false);
    }

    @Override
    public void check() {
        image.check(qemuImg);
    }

    @Override
    public ExtentBytes space(VolumeRow volume, Optional<SnapshotSource> previous) {
        data = Optional.of(allocated(volume));
        return data.get().combine(RewriteContent.spaceToUndo(volume, previous, bytes), Math::max);
    }

    private ExtentBytes allocated(VolumeRow volume) {
        return ExtentBytes.ofData(volume, use -> image.allocated(qemuImg, use));
    }

    /** An image may also store its zeros, which qemu-img does not write. */
    @Override
    public Optional<ExtentBytes> exactSpace(VolumeRow volume, Optional<SnapshotSource> previous) {
        if (!image.file().isAbsolute()) {
            return Optional.empty();
        }
        StoredBytes stored = StoredBytes.atMost(volume);
        new ImageReader(qemuImg, image).copyTo(stored);
        data = Optional.of(stored.bytes());
        measured = true;
        return Optional.of(
                stored.bytes()
                        .combine(
                                RewriteContent.exactSpaceToUndo(volume, previous, bytes),
                                Math::max));
    }

    @Override
    public long write(RewriteTarget target, Optional<SnapshotSource> previous, Start start) {
        // Otherwise qemu-img would zero each hole of the image, in small requests.
        target.discard(start == Start.REPLACED ? target.volume().sizeBytes() : source().bytes());
        ExtentBytes total =
                data.orElseGet(
                        () -> allocated(target.volume()).combine(target.reserved(), Math::min));
        // Plain sizes would release space that an undo needs. The devices count the writes anyway.
        boolean reports =
                measured || previous.isEmpty() || !StoredBytes.compresses(target.volume());
        List<String> operands = new ArrayList<>(List.of("-n", "--target-is-zero", "-O", "raw"));
        operands.addAll(image.upTo(capacity));
        BulkExport export = target.export();
        return ToolEndpoint.with(
                NbdConnector.of(export.tls()),
                export.servers(),
                export.name(),
                uri -> {
                    operands.add(uri);
                    copy.run(
                            bytes,
                            operands,
                            done -> target.setWritten(total.first(reports ? done : 0)));
                    return bytes;
                });
    }
}
