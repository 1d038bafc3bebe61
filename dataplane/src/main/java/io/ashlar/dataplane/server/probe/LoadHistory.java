package io.ashlar.dataplane.server.probe;

import io.ashlar.metadata.model.ProbeReport;
import io.ashlar.metadata.model.ProbeWindows;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Records how long a server waits for a processor, and when it is busy. Times are nanoseconds. */
final class LoadHistory {

    /** A process that gets half a core is busy, however long its threads wait. */
    private static final double BUSY_CORES = 0.5;

    /** Links that carry more than a slow link could, in both directions together, are busy. */
    private static final double BUSY_BYTES_PER_SECOND = 32e6;

    /** Those of the completed windows, newest first. */
    private final ArrayDeque<Integer> delayMicros = new ArrayDeque<>();

    private long timerDelayNanos;
    private int timers;
    private int processorBusy;
    private int networkBusy;

    /** Records how late a timer ran on a thread that has no other work. */
    void timerRan(long delayNanos) {
        timerDelayNanos += Math.max(0, delayNanos);
        timers++;
    }

    /**
     * Ends the current window.
     *
     * @param cpuNanos the processor time that the process has used in it
     * @param runQueueNanos how long the event loops waited for each of their time slices
     * @param bytes what its links have sent and received
     */
    void endWindow(long lengthNanos, long cpuNanos, long runQueueNanos, long bytes) {
        delayMicros.addFirst(micros(Math.max(meanTimerDelay(), runQueueNanos)));
        if (delayMicros.size() >= ProbeWindows.KEPT) {
            delayMicros.removeLast();
        }
        timerDelayNanos = 0;
        timers = 0;
        processorBusy =
                ProbeWindows.advance(
                        processorBusy | (cpuNanos >= BUSY_CORES * lengthNanos ? 1 : 0));
        networkBusy =
                ProbeWindows.advance(
                        networkBusy | (bytes * 1e9 >= BUSY_BYTES_PER_SECOND * lengthNanos ? 1 : 0));
    }

    /** The current window has no delay yet, because it is not known whether it is busy. */
    ProbeReport report(List<ProbeReport.Link> links) {
        List<Integer> delays = new ArrayList<>(List.of(0));
        delays.addAll(delayMicros);
        return new ProbeReport(links, delays, processorBusy, networkBusy);
    }

    private long meanTimerDelay() {
        return timerDelayNanos / Math.max(1, timers);
    }

    private static int micros(long nanos) {
        return Math.clamp(nanos / 1000, 0, Integer.MAX_VALUE);
    }
}
