package io.ashlar.dataplane.simulation;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * One direction of a link: what is sent arrives in order, or, from some point on, not at all. While
 * the network is cut, it waits.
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

    /** What is under way was lost, and is sent again only by then. */
    void stallUntil(long time) {
        stalledUntil = time;
        eventQueue.at(time, this::release);
    }

    /** The network is whole again: what waited arrives. */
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
