package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** A named pipe. Opening it blocks in the kernel, as on a hung file system, until it is closed. */
public final class HangingFile implements AutoCloseable {
    private final Path path;

    public HangingFile(Path path) throws IOException, InterruptedException {
        this.path = path;
        assertEquals(0, new ProcessBuilder("mkfifo", path.toString()).start().waitFor());
    }

    /** Lets the blocked threads continue, and deletes the pipe. */
    @Override
    public void close() throws IOException {
        try (RandomAccessFile _ = new RandomAccessFile(path.toFile(), "rw")) {
            Files.delete(path);
        }
    }
}
