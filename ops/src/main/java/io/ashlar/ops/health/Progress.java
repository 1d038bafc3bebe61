package io.ashlar.ops.health;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerReport.VolumeUse;
import io.ashlar.ops.report.Count;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;

/** Describes the progress of resyncs. */
final class Progress {
    private Progress() {}

    /**
     * Returns what the coordinators of these volumes have yet to copy, as a sentence with a leading
     * space; empty if nothing remains.
     */
    static String of(Collection<ServerReport> reports, Set<String> volumes) {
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
        if (left == 0) {
            return "";
        }
        String time = copied == 0 ? "" : ", about " + time(left / copied) + " at this rate";
        return " " + new ByteSize(left) + " left to copy" + time + ".";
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
