package io.ashlar.dataplane.simulation;

import java.util.ArrayList;
import java.util.List;

/** A period in which clients stay attached but send nothing, so that faults hit idle extents. */
final class IdlePeriod {
    private final EventQueue eventQueue;
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean lasts;

    IdlePeriod(EventQueue eventQueue) {
        this.eventQueue = eventQueue;
    }

    /** Every third run has one. Some last until {@link #end}, so recovery runs without load. */
    void plan(SeededRandom rng, long faultsFor) {
        if (rng.oneIn(3)) {
            long from = rng.between(Nanos.seconds(1), faultsFor);
            eventQueue.after(from, () -> lasts = true);
            if (!rng.oneIn(3)) {
                eventQueue.after(from + rng.between(Nanos.seconds(1), Nanos.seconds(5)), this::end);
            }
        }
    }

    /** Runs a client's next step now, or when the idle period ends. */
    void outside(Runnable step) {
        if (lasts) {
            waiting.add(step);
        } else {
            step.run();
        }
    }

    boolean lasts() {
        return lasts;
    }

    void end() {
        lasts = false;
        waiting.forEach(Runnable::run);
        waiting.clear();
    }
}
