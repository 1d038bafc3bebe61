package io.ashlar.ops.health;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerReport.VolumeUse;
import io.ashlar.ops.report.Count;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;

/**
 * The progress of resyncs.
 *
 * @param leftBytes bytes still to copy
 * @param copiedBytes bytes copied per second
 */
record Progress(long leftBytes, long copiedBytes) {

    /** Sums the progress that the coordinators of these volumes have reported. */
    static Progress of(Collection<ServerReport> reports, Set<String> volumes) {
        long left = 0;
        long copied = 0;
        for (ServerReport report : reports) {
            for (VolumeUse use : report.volumes()) {
                if (volumes.contains(use.volume())) {
                    left += use.leftBytes();
                    copied += use.copiedBytes();
                }
            }
        }
        return new Progress(left, copied);
    }

    /**
     * Formats the remaining bytes and time as a sentence with a leading space; empty if nothing
     * remains to copy.
     */
    String sentence() {
        if (leftBytes == 0) {
            return "";
        }
        String left = " " + new ByteSize(leftBytes) + " left to copy";
        return copiedBytes == 0
                ? left + "."
                : left + ", about " + time(leftBytes / copiedBytes) + " at this rate.";
    }

    private static String time(long seconds) {
        Duration time = Duration.ofSeconds(Math.max(1, seconds));
        return time.toMinutes() < 2
                ? Count.of(time.toSeconds(), "second")
                : time.toHours() < 2
                        ? Count.of(time.toMinutes(), "minute")
                        : Count.of(time.toHours(), "hour");
    }
}
