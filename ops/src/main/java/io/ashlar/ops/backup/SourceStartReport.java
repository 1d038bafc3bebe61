package io.ashlar.ops.backup;

import io.ashlar.ops.report.Report;

/**
 * The result of an instant restore or a live import: the volume can be used.
 *
 * @param source the backup, or the NBD address
 * @param seconds the time until a runner served the source
 */
public record SourceStartReport(String volume, String source, double seconds) implements Report {

    /** Creates the report of a command that began at this value of {@link System#nanoTime}. */
    public static SourceStartReport since(long startNanos, String volume, String source) {
        return new SourceStartReport(volume, source, (System.nanoTime() - startNanos) / 1e9);
    }

    @Override
    public String text() {
        return "volume %s is ready after %.1f s, and copies %s in the background: see 'ashlar source list'"
                .formatted(volume, seconds, source);
    }
}
