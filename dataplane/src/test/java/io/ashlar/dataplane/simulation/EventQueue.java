package io.ashlar.dataplane.simulation;

import java.util.Arrays;

/**
 * Virtual time and the scheduled events. Events at the same instant run in the order in which they
 * were scheduled.
 *
 * <p>It is a binary heap in primitive arrays, because a run has several hundred thousand events,
 * and comparing objects took a tenth of its time.
 */
final class EventQueue {

    private long[] times = new long[1024];
    private long[] orders = new long[times.length];
    private Runnable[] actions = new Runnable[times.length];
    private int size;
    private long now;
    private long planned;
    private long steps;

    /** The real time of the simulation, in nanoseconds since the start. */
    long now() {
        return now;
    }

    /** The number of events that have run. */
    long steps() {
        return steps;
    }

    void at(long time, Runnable action) {
        if (size == times.length) {
            times = Arrays.copyOf(times, 2 * size);
            orders = Arrays.copyOf(orders, 2 * size);
            actions = Arrays.copyOf(actions, 2 * size);
        }
        long due = Math.max(time, now);
        int place = size++;
        while (place > 0 && due < times[(place - 1) / 2]) { // stays behind equal times
            move((place - 1) / 2, place);
            place = (place - 1) / 2;
        }
        put(due, planned++, action, place);
    }

    void after(long delay, Runnable action) {
        at(now + delay, action);
    }

    /** Runs the events that are scheduled up to {@code until}. */
    void runUntil(long until) {
        while (size > 0 && times[0] <= until) {
            now = times[0];
            steps++;
            takeFirst().run();
        }
        now = until;
    }

    private Runnable takeFirst() {
        Runnable first = actions[0];
        size--;
        long time = times[size];
        long order = orders[size];
        Runnable action = actions[size];
        int place = 0;
        int child = 1;
        while (child < size) {
            if (child + 1 < size && before(child + 1, times[child], orders[child])) {
                child++;
            }
            if (!before(child, time, order)) {
                break;
            }
            move(child, place);
            place = child;
            child = 2 * place + 1;
        }
        put(time, order, action, place);
        actions[size] = EventQueue::nothing;
        return first;
    }

    private boolean before(int place, long time, long order) {
        return times[place] < time || (times[place] == time && orders[place] < order);
    }

    private void move(int from, int to) {
        put(times[from], orders[from], actions[from], to);
    }

    private void put(long time, long order, Runnable action, int place) {
        times[place] = time;
        orders[place] = order;
        actions[place] = action;
    }

    /** Replaces an event that has run, so that it can be garbage collected. */
    private static void nothing() {}
}
