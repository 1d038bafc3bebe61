package io.ashlar.dataplane.server.metrics;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how fast clients fill one device, from a sample of its live data each minute. Log
 * cleaning does not change the live data. Time in which a resync or a move copies to the device is
 * left out.
 *
 * <p>A window consists of five equal parts, and its rate is their median. One burst or deletion
 * changes at most two parts, unless it lasts longer than one. The parts of the longest window are
 * whole days, so a daily cycle cancels out. Times are nanoseconds of a monotonic clock.
 * Thread-safe.
 */
final class FillRate {

    private static final int PARTS = 5;
    private static final List<Integer> PART_MINUTES = List.of(24 * 60, 6 * 60, 60, 1);
    private static final int MAX_SAMPLES = PARTS * PART_MINUTES.getFirst() + 1;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A copy shows in the live data at most this much later. */
    private static final long COPY_LAG_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * A shorter window counts only if it predicts a full device within this many of its lengths.
     */
    private static final int MAX_EXTRAPOLATION = 4;

    private record Poll(long at, long liveBytes, long copiedPages) {}

    /** The value of {@link #grownBytes} at each full minute of counted time, oldest first. */
    private final List<Long> samples = new ArrayList<>(List.of(0L));

    private @Nullable Poll last;
    private long countsFrom;
    private long countedNanos;
    private long grownBytes;

    /** Records a poll; {@code copiedPages} counts the pages that were copied to the device. */
    synchronized void add(long now, long liveBytes, long copiedPages) {
        if (last == null) {
            countsFrom = now;
        } else if (copiedPages != last.copiedPages) {
            countsFrom = now + COPY_LAG_NANOS;
        } else if (last.at - countsFrom >= 0) {
            grownBytes += liveBytes - last.liveBytes;
            for (countedNanos += now - last.at;
                    countedNanos >= MINUTE_NANOS;
                    countedNanos -= MINUTE_NANOS) {
                samples.add(grownBytes);
            }
            samples.subList(0, Math.max(0, samples.size() - MAX_SAMPLES)).clear();
        }
        last = new Poll(now, liveBytes, copiedPages);
    }

    /**
     * Returns the rate of the longest window, or a higher rate of a shorter one if that soon uses
     * the free space. The window of minutes counts only in the second way, so the rate is usually
     * empty for five hours. It is never negative.
     */
    synchronized OptionalLong bytesPerDay(long freeBytes) {
        OptionalLong rate = OptionalLong.empty();
        for (int minutes : PART_MINUTES) {
            if (samples.size() > PARTS * minutes) {
                long perPart = Math.max(0, median(minutes));
                if ((rate.isEmpty() && minutes > 1)
                        || perPart * PARTS * MAX_EXTRAPOLATION > freeBytes) {
                    rate = OptionalLong.of(Math.max(rate.orElse(0), perPart * (24 * 60 / minutes)));
                }
            }
        }
        return rate;
    }

    private long median(int minutes) {
        long[] parts = new long[PARTS];
        for (int i = 0; i < PARTS; i++) {
            int end = samples.size() - 1 - i * minutes;
            parts[i] = samples.get(end) - samples.get(end - minutes);
        }
        Arrays.sort(parts);
        return parts[PARTS / 2];
    }
}
