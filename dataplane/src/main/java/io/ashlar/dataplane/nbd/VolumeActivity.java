package io.ashlar.dataplane.nbd;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the volumes that have clients on this server, and whether more than one of these volumes
 * is busy with requests. {@code FairShare} limits a volume only while another one is busy.
 * Thread-safe.
 */
final class VolumeActivity {

    /** How long a volume counts as busy after a request. */
    private static final long BUSY_NANOS = 100_000_000;

    /**
     * The minimum interval at which a volume reports that it is busy, so that requests rarely take
     * the shared lock.
     */
    private static final long REPORT_NANOS = 10_000_000;

    /**
     * Identifies a volume by its name and event loop. The loop is included because a volume that is
     * deleted and recreated under the same name may run on another loop.
     */
    private record Key(String name, Executor loop) {}

    private record Activity(Volume of, long nanos) {}

    private final Map<Key, Volume> volumes = new HashMap<>();
    private @Nullable Activity newest;

    /** The latest activity of any volume other than that of {@link #newest}. */
    private @Nullable Activity other;

    /** Registers a connection, which must call {@link Volume#leave} when it closes. */
    synchronized Volume enter(String name, Executor loop) {
        Volume volume = volumes.computeIfAbsent(new Key(name, loop), Volume::new);
        volume.connections++;
        return volume;
    }

    private synchronized void left(Volume volume) {
        if (--volume.connections == 0) {
            volumes.remove(volume.key);
        }
    }

    /** Records that a volume is busy, and returns whether another one is too. */
    private synchronized boolean busy(Activity activity) {
        if (newest != null && !newest.of.key.equals(activity.of.key)) {
            other = newest;
        }
        newest = activity;
        return other != null && activity.nanos - other.nanos < BUSY_NANOS;
    }

    /** The bytes in flight on all connections of one volume. Confined to its loop. */
    final class Volume {

        private final Key key;
        private int connections;
        private long bytes;
        private @Nullable Activity reported;
        private boolean othersBusy;

        private Volume(Key key) {
            this.key = key;
        }

        void markBusy(long nowNanos) {
            if (reported == null || nowNanos - reported.nanos >= REPORT_NANOS) {
                reported = new Activity(this, nowNanos);
                othersBusy = busy(reported);
            }
        }

        void count(long more) {
            bytes += more;
        }

        /**
         * Returns whether this volume has {@code share} bytes or more in flight while another
         * volume is busy.
         */
        boolean exceeds(long share) {
            return othersBusy && bytes >= share;
        }

        void leave() {
            left(this);
        }
    }
}
