package io.ashlar.ops.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;

/** File operations that several process tests need. */
final class TestFiles {

    private TestFiles() {}

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a key file of one line that only its owner can read. */
    static Path writeKey(Path file, String line) throws IOException {
        Files.writeString(file, line + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    /** Returns one of a volume's data packs in a backup store. */
    static Path dataPack(Path store, String volume) throws IOException {
        try (Stream<Path> packs = Files.list(store.resolve(volume + "/packs"))) {
            return packs.filter(pack -> pack.toString().contains("-data-"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
