package io.ashlar.dataplane.nbd;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The volumes that have clients at this server, and whether several are busy. Thread-safe. */
final class VolumeActivity {

    /** A volume is busy for so long after a request. */
    private static final long BUSY_NANOS = 100_000_000;

    /** It says so this often at most: loops are not to write one place at every request. */
    private static final long REPORT_NANOS = 10_000_000;

    /** A volume that is made anew under its name may live on another loop. */
    private record Key(String name, Executor loop) {}

    private record Activity(Volume of, long nanos) {}

    private final Map<Key, Volume> volumes = new HashMap<>();
    private @Nullable Activity newest;

    /** The newest of any other volume than that. */
    private @Nullable Activity other;

    /** A connection comes; it ends with {@link Volume#leave}. */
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

    /** Notes that a volume is busy; whether another one is, too. */
    private synchronized boolean busy(Activity activity) {
        if (newest != null && !newest.of.key.equals(activity.of.key)) {
            other = newest;
        }
        newest = activity;
        return other != null && activity.nanos - other.nanos < BUSY_NANOS;
    }

    /** What all connections of a volume have under way. Confined to its loop. */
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

        /** Whether it has so much under way while another volume is busy. */
        boolean exceeds(long share) {
            return othersBusy && bytes >= share;
        }

        void leave() {
            left(this);
        }
    }
}
