package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.ops.kubernetes.publish.NvmeTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Records the publish context of each volume that is attached with NVMe, because the kernel knows
 * neither its name nor its publication. The file {@code VOLUME.nvme} has a {@code KEY=VALUE} line
 * for each entry.
 */
public record NvmeNotes(Path directory) {

    private static final String SUFFIX = ".nvme";

    /** The name is untrusted and must not escape the directory. */
    private Path file(String volume) {
        if (volume.contains("/")) {
            throw new StorageException(ErrorCode.NOT_FOUND, "no volume '" + volume + "'");
        }
        return directory.resolve(volume + SUFFIX);
    }

    public void write(String volume, NvmeTarget target) {
        try {
            Files.createDirectories(directory);
            DurableFile.replace(
                    file(volume),
                    target.context().entrySet().stream()
                            .map(entry -> entry.getKey() + "=" + entry.getValue() + "\n")
                            .sorted()
                            .collect(Collectors.joining()));
        } catch (IOException e) {
            throw FileSystems.failure(file(volume), e);
        }
    }

    Optional<NvmeTarget> read(String volume) {
        try {
            Map<String, String> context =
                    Files.readAllLines(file(volume)).stream()
                            .map(line -> line.split("=", 2))
                            .filter(pair -> pair.length == 2)
                            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
            return Optional.of(NvmeTarget.of(context));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw FileSystems.failure(file(volume), e);
        }
    }

    void delete(String volume) {
        FileSystems.access(file(volume), () -> Files.deleteIfExists(file(volume)));
    }

    public List<String> volumes() {
        return FileSystems.entries(directory).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.endsWith(SUFFIX))
                .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                .sorted()
                .toList();
    }
}
