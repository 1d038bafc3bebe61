package io.ashlar.dataplane.server.device;

import io.ashlar.common.error.Reason;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.id.MirrorId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists a device's pages with bad blocks in the file {@code bad-pages} of its directory, so that a
 * restarted server verifies them first. The list is only a hint, and a failure is only logged.
 */
public final class BadPagesFile {

    private static final Logger LOG = LoggerFactory.getLogger(BadPagesFile.class);
    private static final Pattern LINE =
            Pattern.compile("mirror ([1-9]\\d{0,17}) page (\\d{1,9})\\b");

    record MirrorPage(MirrorId mirror, int page) {}

    private final Path file;
    private Set<MirrorPage> stored = Set.of();

    public BadPagesFile(Path device) {
        this.file = device.resolve("bad-pages");
    }

    Set<MirrorPage> read() {
        try {
            if (Files.exists(file)) {
                stored =
                        LINE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                                .results()
                                .map(line ->
                                        new MirrorPage(
                                                new MirrorId(Long.parseLong(line.group(1))),
                                                Integer.parseInt(line.group(2))))
                                .collect(Collectors.toSet());
            }
        } catch (IOException e) {
            LOG.warn("cannot read {}: {}", file, Reason.of(e));
        }
        return stored;
    }

    /** Does nothing if the pages have not changed. */
    void write(Set<MirrorPage> pages) {
        if (pages.equals(stored)) {
            return;
        }
        stored = pages;
        try {
            if (pages.isEmpty()) {
                Files.deleteIfExists(file);
            } else {
                DurableFile.replace(
                        file,
                        pages.stream()
                                .map(at ->
                                        "mirror " + at.mirror.value() + " page " + at.page + "\n")
                                .sorted()
                                .collect(Collectors.joining()));
            }
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", file, Reason.of(e));
        }
    }
}
