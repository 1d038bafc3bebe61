package io.ashlar.ops.kubernetes.node;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Records the device of each volume that was detached while it stayed mounted, for this process and
 * its successors. Each record is a symbolic link {@code .VOLUME.released}.
 */
record ReleasedDevices(Path directory) {

    private Path link(String volume) {
        return directory.resolve("." + volume.replace('/', '%') + ".released");
    }

    void add(String volume, Path device) {
        remove(volume);
        FileSystems.directory(directory);
        FileSystems.access(link(volume), () -> Files.createSymbolicLink(link(volume), device));
    }

    Optional<Path> find(String volume) {
        return Optional.of(link(volume))
                .filter(Files::isSymbolicLink)
                .map(link -> FileSystems.access(link, () -> Files.readSymbolicLink(link)));
    }

    void remove(String volume) {
        Path link = link(volume);
        if (Files.isSymbolicLink(link)) {
            FileSystems.access(link, () -> Files.deleteIfExists(link));
        }
    }
}
