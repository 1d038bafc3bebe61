package io.ashlar.ops.cli.image;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.ops.tool.IfEnded;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Replaces an image file atomically. The new image is written in a temporary directory beside the
 * old file, and then moved into place. It has its final file name from the start, because some
 * formats store that name inside the image.
 */
final class ImageReplacement {

    private final Path destination;
    private final Path directory;

    private ImageReplacement(Path destination, Path directory) {
        this.destination = destination;
        this.directory = directory;
    }

    /**
     * Writes an image. An existing regular file is replaced atomically if a file with the same
     * owner and mode can be created beside it. Any other target, such as a block device, is written
     * in place.
     *
     * @param target the name to pass to qemu-img
     * @param writer writes the image to the path that it receives
     */
    static void write(Path target, Consumer<Path> writer) {
        Optional<ImageReplacement> staged = Optional.empty();
        try {
            if (target.isAbsolute() && Files.isRegularFile(target)) {
                staged = staged(target.toRealPath());
            }
            if (staged.isPresent()) {
                staged.get().write(writer);
            } else {
                writer.accept(target);
            }
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.IO, "cannot write " + target + ": " + Reason.of(e), e);
        }
    }

    /**
     * Creates the temporary file with the destination's owner and mode, or returns empty if it
     * cannot.
     */
    private static Optional<ImageReplacement> staged(Path destination) throws IOException {
        Path directory;
        try {
            directory =
                    Files.createTempDirectory(destination.resolveSibling(""), ".ashlar-export-");
        } catch (IOException e) {
            return Optional.empty();
        }
        ImageReplacement image = new ImageReplacement(destination, directory);
        try {
            Files.createFile(image.file());
            for (String attribute : new String[] {"unix:uid", "unix:gid", "unix:mode"}) {
                Object wanted =
                        Files.getAttribute(destination, attribute, LinkOption.NOFOLLOW_LINKS);
                if (!wanted.equals(Files.getAttribute(image.file(), attribute))) {
                    Files.setAttribute(image.file(), attribute, wanted);
                }
            }
            return Optional.of(image);
        } catch (IOException e) {
            image.discard();
            return Optional.empty();
        }
    }

    private Path file() {
        return directory.resolve(String.valueOf(destination.getFileName()));
    }

    private void write(Consumer<Path> writer) throws IOException {
        try (IfEnded _ = new IfEnded(this::discard)) {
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
            throw new StorageException(
                    ErrorCode.IO, "cannot delete " + directory + ": " + Reason.of(e), e);
        }
    }
}
