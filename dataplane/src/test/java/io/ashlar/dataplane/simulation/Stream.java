package io.ashlar.dataplane.simulation;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * One direction of a connection. Messages arrive in order, until some point after which none
 * arrives. They are held back while the network is partitioned.
 */
final class Stream {

    private final EventQueue eventQueue;
    private final BooleanSupplier blocked;
    private final ArrayDeque<Runnable> held = new ArrayDeque<>();
    private long lastArrival;
    private long endsAt = Long.MAX_VALUE;
    private long stalledUntil;

    Stream(EventQueue eventQueue, BooleanSupplier blocked) {
        this.eventQueue = eventQueue;
        this.blocked = blocked;
    }

    void send(long delay, Runnable arrival) {
        lastArrival = Math.max(lastArrival, eventQueue.now() + delay);
        eventQueue.at(lastArrival, () -> arrive(arrival));
    }

    private void arrive(Runnable arrival) {
        if (eventQueue.now() > endsAt) {
            return;
        }
        if (waits() || !held.isEmpty()) {
            held.add(arrival);
        } else {
            arrival.run();
        }
    }

    private boolean waits() {
        return eventQueue.now() < stalledUntil || blocked.getAsBoolean();
    }

    /** Delays delivery until this time, as after packet loss and retransmission. */
    void stallUntil(long time) {
        stalledUntil = time;
        eventQueue.at(time, this::release);
    }

    /** Delivers the held messages after a partition or stall has ended. */
    void release() {
        while (!held.isEmpty() && !waits() && eventQueue.now() <= endsAt) {
            held.remove().run();
        }
    }

    /** Nothing arrives later than {@code time}. */
    void endAt(long time) {
        endsAt = Math.min(endsAt, time);
    }
}
