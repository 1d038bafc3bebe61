package io.ashlar.ops.volume;

import io.ashlar.ops.report.Report;

/**
 * The result of handing a volume over to another coordinator.
 *
 * @param volume the volume's name
 * @param from the previous coordinator
 * @param to the new coordinator
 * @param epoch the epoch of the new lease
 * @param seconds the time from the command to the new lease; client I/O was stalled for only part
 *     of that time
 */
public record HandoverReport(String volume, String from, String to, long epoch, double seconds)
        implements Report {

    @Override
    public String text() {
        if (from.equals(to)) {
            return "%s is already served by %s, in epoch %d".formatted(volume, to, epoch);
        }
        return "%s handed over from %s to %s in epoch %d after %.2f s"
                .formatted(volume, from, to, epoch, seconds);
    }
}
