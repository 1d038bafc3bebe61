package io.ashlar.ops.volume.image;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cli.session.ProgressLine;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Progress;
import io.ashlar.ops.tool.Tool;
import io.ashlar.ops.volume.OverwritePolicy;
import io.ashlar.ops.volume.RewriteContent;
import io.ashlar.ops.volume.RewriteRequest;
import io.ashlar.ops.volume.TransferReport;
import io.ashlar.ops.volume.VolumeRewrite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Imports and exports disk images by running qemu-img against a volume's NBD export. */
public final class ImageTransfer {

    private static final Tool QEMU_IMG = new Tool("qemu-img", "qemu-utils").endingWithUs();

    /** The number of requests in flight. */
    private static final String DEPTH = "16";

    private final VolumeView view;
    private final ToolAccess access;
    private final Supplier<Progress> newProgress;

    /**
     * Prepares a transfer to or from one volume.
     *
     * @param newProgress creates the progress display of each copy
     */
    public ImageTransfer(VolumeView view, ClusterAccess cluster, Supplier<Progress> newProgress) {
        this.view = view;
        this.access = new ToolAccess(cluster, view);
        this.newProgress = newProgress;
    }

    /**
     * Writes an image to the start of the volume, and leaves the rest of the volume unchanged.
     *
     * @param givenFormat the image's format; detected if empty
     */
    public TransferReport importFrom(
            Path file,
            Optional<String> givenFormat,
            VolumeRewrite rewrite,
            OverwritePolicy options) {
        return importFrom(
                file, givenFormat, content -> rewrite.run(content, RewriteRequest.once(), options));
    }

    /** Finishes an interrupted import. */
    public TransferReport finish(VolumeRewrite rewrite, RewriteRow row, boolean force) {
        if (!row.source().name().startsWith("/")) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "the address of a remote image is not recorded: repeat the import command");
        }
        return importFrom(
                Path.of(row.source().name()),
                Optional.of(ImageContent.format(row.source())),
                content -> rewrite.finish(row, content, force));
    }

    private TransferReport importFrom(
            Path file,
            Optional<String> givenFormat,
            Function<RewriteContent, VolumeRewrite.Result> rewrite) {
        DiskImage image = DiskImage.of(QEMU_IMG, file, givenFormat);
        long capacity = view.volume().sizeBytes();
        if (!image.fits(QEMU_IMG, capacity)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "%s (%s) holds a disk of %s, volume '%s' has %s: create a larger volume"
                            .formatted(
                                    file,
                                    image.format(),
                                    new ByteSize(image.bytes()),
                                    view.volume().name(),
                                    new ByteSize(capacity)));
        }
        long startNanos = System.nanoTime();
        VolumeRewrite.Result result =
                rewrite.apply(new ImageContent(QEMU_IMG, image, capacity, this::copy));
        return report(
                "imported", file, image.format(), result.bytes(), startNanos, result.previous());
    }

    /**
     * Writes a snapshot of the volume to an image. The file appears, or is replaced, only when the
     * image is complete.
     */
    public TransferReport exportTo(SnapshotRow snapshot, Path file, String format) {
        long startNanos = System.nanoTime();
        long bytes = snapshot.sizeBytes();
        return access.with(
                new SnapshotName(view.volume().name(), snapshot.name()).toString(),
                uri -> {
                    // By default, qemu-img does not flush its target.
                    ImageReplacement.write(
                            DiskImage.located(file),
                            target ->
                                    copy(
                                            bytes,
                                            List.of(
                                                    "-t",
                                                    "writeback",
                                                    "-f",
                                                    "raw",
                                                    "-O",
                                                    format,
                                                    uri,
                                                    target.toString()),
                                            _ -> {}));
                    return report("exported", file, format, bytes, startNanos, Optional.empty());
                });
    }

    private void copy(long bytes, List<String> operands, DoubleConsumer onProgress) {
        List<String> arguments = new ArrayList<>();
        arguments.addAll(List.of("convert", "-p", "-W", "-m", DEPTH));
        arguments.addAll(operands);
        Progress progress = newProgress.get();
        try {
            QEMU_IMG.run(
                    line ->
                            ProgressLine.fraction(line)
                                    .ifPresent(done -> {
                                        progress.show(done, bytes);
                                        onProgress.accept(done);
                                    }),
                    arguments.toArray(String[]::new));
        } finally {
            progress.end();
        }
    }

    private TransferReport report(
            String done,
            Path file,
            String format,
            long bytes,
            long startNanos,
            Optional<SnapshotName> saved) {
        return new TransferReport(
                done,
                view.volume().name(),
                file.toString(),
                format,
                bytes,
                (System.nanoTime() - startNanos) / 1e9,
                saved.map(SnapshotName::toString));
    }
}
