package io.ashlar.dataplane.simulation;

import java.util.ArrayList;
import java.util.List;

/** A time in which clients stay attached and ask for nothing, so that faults meet idle extents. */
final class Lull {
    private final Agenda agenda;
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean lasts;

    Lull(Agenda agenda) {
        this.agenda = agenda;
    }

    /** Every third run has one. Some last until {@link #end}: the cluster recovers unasked. */
    void plan(Chance chance, long faultsFor) {
        if (chance.oneIn(3)) {
            long from = chance.between(Nanos.seconds(1), faultsFor);
            agenda.after(from, () -> lasts = true);
            if (!chance.oneIn(3)) {
                agenda.after(from + chance.between(Nanos.seconds(1), Nanos.seconds(5)), this::end);
            }
        }
    }

    /** Runs a client's next step now, or when the lull is over. */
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
