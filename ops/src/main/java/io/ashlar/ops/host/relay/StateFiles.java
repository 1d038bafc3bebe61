package io.ashlar.ops.host.relay;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;

/** A directory of records that outlive this process, but need not outlive the boot. */
record StateFiles<T>(Path directory, String prefix, Class<T> type) {
    private static final String SUFFIX = ".json";

    Path file(String name) {
        return directory.resolve(prefix + name + SUFFIX);
    }

    /** An unreadable file is an error, because its client may have been fenced. */
    List<T> read() {
        List<T> all = new ArrayList<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(directory, prefix + "*" + SUFFIX)) {
            for (Path file : files) {
                all.add(Json.MAPPER.readValue(Files.readString(file), type));
            }
        } catch (IOException e) {
            throw StorageException.io("cannot read " + directory, e);
        } catch (JacksonException e) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    directory + " has a damaged file: " + e.getOriginalMessage(),
                    e);
        }
        return all;
    }

    void write(String name, T state) {
        try {
            DurableFile.replace(file(name), Json.text(state));
        } catch (IOException e) {
            throw StorageException.io("cannot write " + file(name), e);
        }
    }

    void delete(String name) {
        try {
            Files.deleteIfExists(file(name));
        } catch (IOException e) {
            throw StorageException.io("cannot delete " + file(name), e);
        }
    }
}
