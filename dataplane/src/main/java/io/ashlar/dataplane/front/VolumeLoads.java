package io.ashlar.dataplane.front;

import io.ashlar.dataplane.volume.VolumeActivity;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

/** Holds the {@link Load} of each volume that has clients on this server. Thread-safe. */
public final class VolumeLoads {

    private static final Duration HANG_TIME = Duration.ofMillis(100);

    /**
     * Identifies a volume by its name and event loop. The loop is included because a volume that is
     * deleted and recreated under the same name may run on another loop.
     */
    private record Key(String name, Executor loop) {}

    private final Map<Key, Load> loads = new HashMap<>();
    private final VolumeActivity activity;
    private final Duration hangTime;

    /** Creates an empty set in which requests count as hung after {@code hangTime}. */
    public VolumeLoads(VolumeActivity activity, Duration hangTime) {
        this.activity = activity;
        this.hangTime = hangTime;
    }

    public static VolumeLoads standard(VolumeActivity activity) {
        return new VolumeLoads(activity, HANG_TIME);
    }

    /** Registers a connection, which must call {@link Load#leave} when it closes. */
    public synchronized Load enter(String name, Executor loop) {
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
     * The bytes in flight on all connections of one volume, and the {@link CongestionWindow} and
     * {@link DutyCycle} that limit them while another volume is busy. Confined to the volume's
     * loop.
     */
    public final class Load {

        private final Key key;
        private final VolumeActivity.Reporter reporter = activity.reporter();
        private final CongestionWindow window = new CongestionWindow();
        private final DutyCycle cycle = new DutyCycle(activity::shortRequests);

        /** The connections that wait for the end of a pause. */
        private final Set<Runnable> paused = new LinkedHashSet<>();

        private int connections;
        private long bytes;

        private Load(Key key) {
            this.key = key;
        }

        boolean admits() {
            if (!reporter.othersBusy() || window.admits(bytes)) {
                return true;
            }
            cycle.refused();
            return false;
        }

        /** Returns whether the volume pauses. If so, {@code wake} runs at the end of the pause. */
        boolean pauses(Runnable wake) {
            if (cycle.isPaused()) {
                paused.add(wake);
            }
            return cycle.isPaused();
        }

        private void resume(long nowNanos) {
            cycle.resume(nowNanos);
            List<Runnable> waiting = List.copyOf(paused);
            paused.clear();
            waiting.forEach(Runnable::run);
        }

        void begun(long weight, long nowNanos) {
            bytes += weight;
            cycle.begun(weight, nowNanos);
            boolean wasLimited = reporter.othersBusy();
            reporter.markBusy(key.name, weight, nowNanos);
            if (reporter.othersBusy() && !wasLimited) {
                window.resume(nowNanos);
                cycle.restart(nowNanos);
            }
        }

        void ended(long weight, long startNanos, long nowNanos, FairShare.Timer timer) {
            bytes -= weight;
            if (reporter.othersBusy()) {
                window.ended(weight, startNanos, nowNanos);
                long pause = cycle.ended(weight, nowNanos - startNanos, bytes == 0, nowNanos);
                if (pause > 0) {
                    timer.schedule(() -> resume(nowNanos + pause), pause);
                }
            }
        }

        /** Stops counting requests whose completion will not be reported. */
        void release(long weight) {
            bytes -= weight;
        }

        long hangNanos() {
            return hangTime.toNanos();
        }

        /** Unregisters a connection. */
        void leave() {
            left(this);
        }
    }
}
