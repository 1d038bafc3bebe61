package io.ashlar.dataplane.server;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Lists and damages the files of a server that may be running. */
public final class ServerFiles {

    private ServerFiles() {}

    /**
     * Returns a directory and all its entries, parents first. Temporary files are skipped by name,
     * because the server may rename them at any time, which makes {@link Files#walk} fail.
     */
    static List<Path> below(Path directory) throws IOException {
        List<Path> found = new ArrayList<>(List.of(directory));
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(directory, entry -> !entry.toString().endsWith(".next"))) {
            for (Path entry : entries) {
                found.addAll(Files.isDirectory(entry) ? below(entry) : List.of(entry));
            }
        }
        return found;
    }

    /** Flips a bit at an offset in the log's copy of a block. */
    public static void corrupt(Path log, byte[] block, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(log);
        int at = 0;
        while (!Arrays.equals(bytes, at, at + block.length, block, 0, block.length)) {
            at += 8;
        }
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
            file.seek(at + offset);
            file.write(bytes[at + offset] ^ 1);
        }
    }
}
