package io.ashlar.dataplane.server.recovery;

import io.ashlar.common.error.Reason;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.store.StoredGeneration;
import io.ashlar.metadata.model.DeviceGeneration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the file {@code generation} in a device's directory. The file holds the device's
 * {@code StoredGeneration} as one line of text (device-format.md).
 */
final class GenerationFile {
    private static final String NAME = "generation";
    private static final Pattern LINE =
            Pattern.compile(
                    "(\\S+) (\\d{1,18}) (\\p{XDigit}{16}) (\\d{1,18}) (\\p{XDigit}{16}) (current|rolled-back)");
    private static final Logger LOG = LoggerFactory.getLogger(GenerationFile.class);

    private final Path file;
    private final DeviceId device;

    GenerationFile(Path directory, DeviceId device) {
        this.file = directory.resolve(NAME);
        this.device = device;
    }

    /**
     * Reads the generation. Returns empty if the file is damaged, because damage says nothing about
     * a rollback. Returns {@code NONE} if the file is missing, because the device may have been
     * restored from an image that predates the file.
     */
    Optional<StoredGeneration> read() {
        try {
            Matcher line =
                    LINE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1).strip());
            if (line.matches() && line.group(1).equals(device.toString())) {
                return Optional.of(
                        new StoredGeneration(
                                generation(line, 2),
                                generation(line, 4),
                                line.group(6).equals("rolled-back")));
            }
            LOG.warn("{} is damaged and will be replaced", file);
        } catch (NoSuchFileException e) {
            return Optional.of(StoredGeneration.NONE);
        } catch (IOException e) {
            LOG.warn("{} cannot be read and will be replaced: {}", file, Reason.of(e));
        }
        return Optional.empty();
    }

    private static DeviceGeneration generation(Matcher line, int group) {
        return new DeviceGeneration(
                Long.parseLong(line.group(group)),
                Long.parseUnsignedLong(line.group(group + 1), 16));
    }

    /** Replaces the file. The new content is durable when this returns. */
    void write(StoredGeneration stored) throws IOException {
        DurableFile.replace(
                file,
                String.format(
                        Locale.ROOT,
                        "%s %d %016x %d %016x %s\n",
                        device,
                        stored.base().number(),
                        stored.base().token(),
                        stored.own().number(),
                        stored.own().token(),
                        stored.rolledBack() ? "rolled-back" : "current"));
    }
}
