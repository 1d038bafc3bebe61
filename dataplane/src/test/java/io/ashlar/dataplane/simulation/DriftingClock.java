package io.ashlar.dataplane.simulation;

/** A server's monotonic clock, with its own offset and a rate that drifts around real time. */
final class DriftingClock {

    private static final double MILLIONTH = 1e-6;

    private final EventQueue eventQueue;
    private long setAt;
    private long reading;
    private double rate = 1;

    DriftingClock(EventQueue eventQueue, long origin) {
        this.eventQueue = eventQueue;
        this.reading = origin;
    }

    long now() {
        return reading + (long) ((eventQueue.now() - setAt) * rate);
    }

    /** Sets the drift, in parts per million. */
    void gain(long millionths) {
        reading = now();
        setAt = eventQueue.now();
        rate = 1 + millionths * MILLIONTH;
    }

    /** The real time until this clock shows {@code local}. */
    long until(long local) {
        return Math.max(0, (long) ((local - now()) / rate) + 1);
    }
}
