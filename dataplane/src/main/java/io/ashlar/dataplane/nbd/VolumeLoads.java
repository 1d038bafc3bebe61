package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.volume.VolumeActivity;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/** Holds the {@link Load} of each volume that has clients on this server. Thread-safe. */
final class VolumeLoads {

    private static final Duration MIN_OVERDUE_TIME = Duration.ofMillis(100);

    /**
     * Identifies a volume by its name and event loop. The loop is included because a volume that is
     * deleted and recreated under the same name may run on another loop.
     */
    private record Key(String name, Executor loop) {}

    private final Map<Key, Load> loads = new HashMap<>();
    private final VolumeActivity activity;
    private final Duration minOverdueTime;
    private final long clockOffsetNanos;

    /**
     * Creates an empty set.
     *
     * @param minOverdueTime the least time after which a request is taken to hang
     * @param clockOffsetNanos the difference from this server's monotonic clock to a clock that all
     *     servers share approximately
     */
    VolumeLoads(VolumeActivity activity, Duration minOverdueTime, long clockOffsetNanos) {
        this.activity = activity;
        this.minOverdueTime = minOverdueTime;
        this.clockOffsetNanos = clockOffsetNanos;
    }

    /** Returns a set whose windows probe at the same times of day as those of other servers. */
    static VolumeLoads standard(VolumeActivity activity) {
        long wallNanos = Duration.between(Instant.EPOCH, Instant.now()).toNanos();
        return new VolumeLoads(activity, MIN_OVERDUE_TIME, wallNanos - System.nanoTime());
    }

    /** Registers a connection, which must call {@link Load#leave} when it closes. */
    synchronized Load enter(String name, Executor loop) {
        Load load = loads.computeIfAbsent(new Key(name, loop), Load::new);
        load.connections++;
        return load;
    }

    private synchronized void left(Load load) {
        if (--load.connections == 0) {
            loads.remove(load.key);
        }
    }

    /**
     * The bytes in flight on all connections of one volume, and the {@link CongestionWindow} that
     * limits them while another volume is busy. Confined to the volume's loop.
     */
    final class Load {

        private final Key key;
        private final VolumeActivity.Reporter reporter = activity.reporter();
        private final CongestionWindow window = new CongestionWindow(minOverdueTime.toNanos());
        private int connections;
        private long bytes;

        private Load(Key key) {
            this.key = key;
        }

        boolean admits() {
            return !reporter.othersBusy() || window.admits(bytes);
        }

        /**
         * Counts a request, and returns the round to pass to {@link #ended}.
         *
         * @param exempt whether the request began without regard to the window
         */
        long begun(long weight, boolean exempt, long nowNanos) {
            bytes += weight;
            reporter.markBusy(key.name, nowNanos);
            if (!reporter.othersBusy()) {
                window.suspend();
                return CongestionWindow.NO_ROUND;
            }
            return exempt ? CongestionWindow.NO_ROUND : window.begun(nowNanos + clockOffsetNanos);
        }

        void ended(long weight, long round, long startNanos, long nowNanos) {
            bytes -= weight;
            window.ended(round, weight, nowNanos - startNanos, nowNanos + clockOffsetNanos);
        }

        long overdueNanos() {
            return window.overdueNanos();
        }

        /** Unregisters a connection that still has {@code weight} bytes in flight. */
        void leave(long weight) {
            bytes -= weight;
            left(this);
        }
    }
}
