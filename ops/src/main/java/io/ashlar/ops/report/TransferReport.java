package io.ashlar.ops.report;

import java.util.Optional;

/**
 * An image that was copied into or out of a volume.
 *
 * @param done {@code imported} or {@code exported}
 * @param volume its name
 * @param file the image
 * @param format of the image
 * @param bytes its size as a disk
 * @param seconds that it took
 * @param before the snapshot that keeps what the volume held, if it was overwritten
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
    /** Of a transfer that kept no snapshot. */
    public TransferReport(
            String done, String volume, String file, String format, long bytes, double seconds) {
        this(done, volume, file, format, bytes, seconds, Optional.empty());
    }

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
