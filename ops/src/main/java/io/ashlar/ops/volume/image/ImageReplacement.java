package io.ashlar.ops.volume.image;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.ops.tool.IfEnded;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/**
 * Creates or replaces an image file atomically. The image is written in a temporary directory
 * beside the file, and then moved into place. It has its final file name from the start, because
 * some formats store that name inside the image.
 */
record ImageReplacement(Path destination, Path directory) {

    /**
     * Writes an image. A file that is replaced keeps its owner, and its mode unless that is open to
     * all users. A target that is no file, such as a block device, is written in place.
     *
     * @param target the name to pass to qemu-img
     * @param writer writes the image to the path that it receives
     */
    static void write(Path target, Consumer<Path> writer) {
        if (!target.isAbsolute() || (Files.exists(target) && !Files.isRegularFile(target))) {
            writer.accept(target);
            return;
        }
        try {
            Path destination =
                    Files.exists(target, LinkOption.NOFOLLOW_LINKS) ? target.toRealPath() : target;
            Path directory =
                    Files.createTempDirectory(destination.resolveSibling(""), ".ashlar-export-");
            new ImageReplacement(destination, directory).write(writer);
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.IO,
                    "cannot write %s: %s; name a new file in a writable directory"
                            .formatted(target, Reason.of(e)),
                    e);
        }
    }

    private void create() throws IOException {
        PrivateFiles.createFile(file());
        if (Files.exists(destination)) {
            for (String attribute : new String[] {"unix:uid", "unix:gid", "unix:mode"}) {
                Object wanted = Files.getAttribute(destination, attribute);
                if (!wanted.equals(Files.getAttribute(file(), attribute))) {
                    Files.setAttribute(file(), attribute, wanted);
                }
            }
            PrivateFiles.close(file());
        }
    }

    private Path file() {
        return directory.resolve(String.valueOf(destination.getFileName()));
    }

    private void write(Consumer<Path> writer) throws IOException {
        try (IfEnded _ = new IfEnded(this::discard)) {
            create();
            writer.accept(file());
            try (FileChannel channel = FileChannel.open(file(), StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            Files.move(file(), destination, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.syncNames(destination.resolveSibling(""));
        } finally {
            discard();
        }
    }

    private void discard() {
        try {
            Files.deleteIfExists(file());
            Files.deleteIfExists(directory);
        } catch (IOException e) {
            throw StorageException.io("cannot delete " + directory, e);
        }
    }
}
