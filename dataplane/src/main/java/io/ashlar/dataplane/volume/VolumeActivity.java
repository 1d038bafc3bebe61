package io.ashlar.dataplane.volume;

import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether more than one volume is busy on this server. A volume is busy if a client of this
 * server uses it, or if one of its mirrors on this server receives reads or writes from a
 * coordinator on any server. Thread-safe.
 */
public final class VolumeActivity {

    /** How long a volume counts as busy after a request. */
    private static final long BUSY_NANOS = 1_000_000_000;

    /** The minimum interval between two reports, so that requests rarely take the shared lock. */
    private static final long REPORT_NANOS = 10_000_000;

    /** Requests up to this size are those whose clients wait for each one. */
    public static final long SHORT_BYTES = 16 << 10;

    private final LongAdder shortRequests = new LongAdder();

    private record Activity(String volume, long nanos) {}

    private @Nullable Activity newest;

    /** The latest activity of any volume other than that of {@link #newest}. */
    private @Nullable Activity other;

    /** Creates a tracker in which no volume is busy. */
    public VolumeActivity() {}

    /** Returns the number of short requests of all volumes so far. */
    public long shortRequests() {
        return shortRequests.sum();
    }

    /** Returns a new reporter, for use on one thread. */
    public Reporter reporter() {
        return new Reporter();
    }

    /** Records that a volume is busy, and returns whether another one is too. */
    private synchronized boolean busy(Activity activity) {
        if (newest != null && !newest.volume.equals(activity.volume)) {
            other = newest;
        }
        newest = activity;
        return other != null && activity.nanos - other.nanos < BUSY_NANOS;
    }

    /** Reports the requests of one volume or of one mirror. Not thread-safe. */
    public final class Reporter {

        private @Nullable Activity reported;
        private boolean othersBusy;

        private Reporter() {}

        /** Records a request, at a time from {@link System#nanoTime}. */
        public void markBusy(String volume, long bytes, long nowNanos) {
            if (bytes <= SHORT_BYTES) {
                shortRequests.increment();
            }
            if (reported == null || nowNanos - reported.nanos >= REPORT_NANOS) {
                reported = new Activity(volume, nowNanos);
                othersBusy = busy(reported);
            }
        }

        /** Returns whether another volume was busy at the latest report. */
        public boolean othersBusy() {
            return othersBusy;
        }
    }
}
