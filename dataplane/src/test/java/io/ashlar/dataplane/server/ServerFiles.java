package io.ashlar.dataplane.server;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Lists the files of a server that may be running. */
final class ServerFiles {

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
}
