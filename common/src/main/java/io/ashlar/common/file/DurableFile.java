package io.ashlar.common.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Replaces files atomically and durably. After a power loss, a file has either its old or its new
 * content.
 */
public final class DurableFile {

    /** Supplies the content of a file. */
    public interface Content {
        /** Writes the whole content, and leaves the stream open. */
        void writeTo(OutputStream out) throws IOException;
    }

    private DurableFile() {}

    /**
     * Creates or replaces a file atomically. It is durable when this method returns. The temporary
     * file is {@code NAME.next} in the same directory; one left by a crash is overwritten.
     */
    public static void replace(Path file, String text) throws IOException {
        replace(file, out -> out.write(text.getBytes(UTF_8)));
    }

    /** Creates or replaces a file atomically, with streamed content. */
    public static void replace(Path file, Content content) throws IOException {
        Path next = temporary(file);
        // 1. Write and sync a temporary file. 2. Rename it. 3. Sync the directory.
        try (FileChannel channel = FileChannel.open(next, CREATE, TRUNCATE_EXISTING, WRITE);
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel))) {
            content.writeTo(out);
            out.flush();
            channel.force(true);
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        syncNames(file.toAbsolutePath().resolveSibling(""));
    }

    /** Syncs a directory, so that its current entries are durable. */
    public static void syncNames(Path directory) throws IOException {
        try (FileChannel names = FileChannel.open(directory, READ)) {
            names.force(true);
        }
    }

    /** Like {@link #replace(Path, Content)}, for a file that only its owner may read. */
    public static void replacePrivately(Path file, Content content) throws IOException {
        Files.deleteIfExists(temporary(file));
        PrivateFiles.createFile(temporary(file));
        replace(file, content);
    }

    private static Path temporary(Path file) {
        return file.resolveSibling(file.getFileName() + ".next");
    }
}
