package io.ashlar.dataplane.server.device;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a device's scrub position as one line of text, in the file {@code scrub} of the device's
 * directory. The position is only a hint: if the file is missing or invalid, the scrub starts again
 * from the beginning of the device.
 */
public final class ScrubFile {

    private static final Pattern LINE =
            Pattern.compile(
                    "ashlar scrub 1: mirror (\\d{1,18}) page (\\d{1,9}) bytes (\\d{1,18})"
                            + " bad (\\d{1,18}) started (\\d{1,18}) ended (\\d{1,18})\\s*");

    private static final Logger LOG = LoggerFactory.getLogger(ScrubFile.class);

    private final Path file;

    public ScrubFile(Path device) {
        this.file = device.resolve("scrub");
    }

    /**
     * A position in a scrub round, which is one pass over the whole device.
     *
     * @param mirror the lowest mirror id still to verify
     * @param page the next page to verify in the mirror with that id
     * @param bytes the number of bytes read in this round
     * @param bad the number of bad blocks found in this round
     * @param started the start time of this round, in milliseconds since 1970
     * @param ended the end time of the previous round, in milliseconds since 1970; 0 if there was
     *     none
     */
    record Progress(long mirror, int page, long bytes, long bad, long started, long ended) {

        /** Returns the start of a round. */
        static Progress begin(long now, long ended) {
            return new Progress(0, 0, 0, 0, now, ended);
        }
    }

    /**
     * Returns the saved position, or the start of a first round if there is none. An end time in
     * the future is also discarded, because it would postpone the next round.
     */
    public Progress read(long now) {
        return line().map(LINE::matcher)
                .filter(Matcher::matches)
                .map(ScrubFile::progress)
                .filter(p -> p.ended <= now)
                .orElseGet(() -> Progress.begin(now, 0));
    }

    private Optional<String> line() {
        try {
            return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            LOG.warn(
                    "scrub progress {} cannot be read; the scrub restarts from the beginning",
                    file,
                    e);
            return Optional.empty();
        }
    }

    private static Progress progress(Matcher m) {
        return new Progress(
                Long.parseLong(m.group(1)),
                Integer.parseInt(m.group(2)),
                Long.parseLong(m.group(3)),
                Long.parseLong(m.group(4)),
                Long.parseLong(m.group(5)),
                Long.parseLong(m.group(6)));
    }

    void write(Progress p) {
        String line =
                "ashlar scrub 1: mirror %s page %s bytes %s bad %s started %s ended %s\n"
                        .formatted(p.mirror, p.page, p.bytes, p.bad, p.started, p.ended);
        try {
            DurableFile.replace(file, line);
        } catch (IOException e) {
            throw StorageException.io("scrub progress " + file, e);
        }
    }
}
