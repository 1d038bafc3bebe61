package io.ashlar.ops.explain;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerReport.VolumeUse;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;

/**
 * How far copies to mirrors that come back are.
 *
 * @param leftBytes still to be copied
 * @param copiedBytes a second
 */
record Progress(long leftBytes, long copiedBytes) {

    /** Of these volumes together, as their coordinators reported. */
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

    /** What follows the sentence that somebody copies; empty if there is nothing to say. */
    String words() {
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
