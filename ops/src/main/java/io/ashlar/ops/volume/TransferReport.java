package io.ashlar.ops.volume;

import io.ashlar.ops.report.Report;
import java.util.Optional;

/**
 * The result of copying an image into or out of a volume.
 *
 * @param done {@code imported} or {@code exported}
 * @param volume the volume's name
 * @param file the image file
 * @param format the image format
 * @param bytes the virtual size of the image
 * @param seconds the duration
 * @param before the snapshot that preserves the previous content, if the volume was overwritten
 */
public record TransferReport(
        String done,
        String volume,
        String file,
        String format,
        long bytes,
        double seconds,
        Optional<String> before)
        implements Report {

    @Override
    public String text() {
        return "%s %s: %s (%s), %,d bytes in %.1f s, %.0f MiB/s"
                        .formatted(
                                done,
                                volume,
                                file,
                                format,
                                bytes,
                                seconds,
                                bytes / Math.max(seconds, 0.001) / (1 << 20))
                + before.map(snapshot -> "; the old content is in " + snapshot).orElse("");
    }
}
