package io.ashlar.dataplane.simulation;

/**
 * A simulated TCP connection between two processes. Each end notices a break at its own time. After
 * one end has given up, the other still receives some messages in flight, perhaps after a newer
 * connection has opened.
 */
final class Connection {

    /** The callback of one end when it notices the break. */
    interface End {
        void broke();
    }

    private final ServerProcess near;
    private final ServerProcess far;
    private final End nearEnd;
    private final End farEnd;
    private final Network network;
    private final EventQueue eventQueue;
    private final SeededRandom rng;
    private final Stream there;
    private final Stream back;
    private boolean nearHasIt = true;
    private boolean farHasIt = true;
    private boolean over;

    /**
     * Creates a connection from {@code near} to {@code far}.
     *
     * @param network supplies the delays and partitions
     */
    Connection(
            ServerProcess near,
            End nearEnd,
            ServerProcess far,
            End farEnd,
            Network network,
            EventQueue eventQueue,
            SeededRandom rng) {
        this.near = near;
        this.nearEnd = nearEnd;
        this.far = far;
        this.farEnd = farEnd;
        this.network = network;
        this.eventQueue = eventQueue;
        this.rng = rng;
        there = new Stream(eventQueue, () -> network.isCut(near.server(), far.server()));
        back = new Stream(eventQueue, () -> network.isCut(far.server(), near.server()));
    }

    ServerProcess near() {
        return near;
    }

    ServerProcess far() {
        return far;
    }

    boolean local() {
        return near == far;
    }

    boolean touches(Server from, Server to) {
        return (near.server() == from && far.server() == to)
                || (near.server() == to && far.server() == from);
    }

    /** Sends to the far end. */
    void there(Runnable arrival) {
        there.send(
                network.delay(near.server(), far.server()),
                () ->
                        far.run(() -> {
                            if (farHasIt) {
                                arrival.run();
                            }
                        }));
    }

    /** Sends to the near end. */
    void back(Runnable arrival) {
        back.send(
                network.delay(far.server(), near.server()),
                () ->
                        near.run(() -> {
                            if (nearHasIt) {
                                arrival.run();
                            }
                        }));
    }

    void release() {
        there.release();
        back.release();
    }

    void breakIfCut() {
        if (network.isCut(near.server(), far.server())
                || network.isCut(far.server(), near.server())) {
            breakNow();
        }
    }

    /** Breaks it; one end learns of it now, the other later. */
    void breakNow() {
        if (over || local()) {
            return;
        }
        over = true;
        long later = eventQueue.now() + rng.skewed(0, Nanos.millis(300));
        if (rng.oneIn(2)) {
            there.endAt(later);
            nearLearns();
            eventQueue.at(later + 1, this::farLearns);
        } else {
            there.endAt(eventQueue.now());
            back.endAt(later);
            farLearns();
            eventQueue.at(later, this::nearLearns);
        }
        eventQueue.at(later + 1, () -> network.gone(this));
    }

    /** Stalls delivery to the far end for this long. */
    void hesitate(long nanos) {
        there.stallUntil(eventQueue.now() + nanos);
    }

    /**
     * Breaks it for the near end. Messages in flight arrive late, perhaps after those of a newer
     * connection.
     */
    void breakLate() {
        if (over || local()) {
            return;
        }
        long breaks = eventQueue.now() + rng.between(0, Nanos.millis(30));
        long later = breaks + rng.skewed(Nanos.millis(20), Nanos.seconds(2));
        there.stallUntil(later);
        eventQueue.at(
                breaks,
                () -> {
                    if (!over) {
                        over = true;
                        there.endAt(later);
                        nearLearns();
                        eventQueue.at(later + 1, this::farLearns);
                        eventQueue.at(later + 1, () -> network.gone(this));
                    }
                });
    }

    /** The far process has ended. A closed socket is noticed at once, a dead machine later. */
    void farDied(boolean silently) {
        if (over) {
            return;
        }
        over = true;
        long learns =
                eventQueue.now()
                        + (silently
                                ? rng.between(Nanos.millis(100), Nanos.seconds(3))
                                : rng.skewed(Nanos.micros(100), Nanos.millis(50)));
        back.endAt(learns);
        eventQueue.at(learns, this::nearLearns);
        network.gone(this);
    }

    /** Closes the near end. Messages that it has sent may still arrive. */
    void letGo() {
        nearHasIt = false;
        if (!over) {
            over = true;
            long later = eventQueue.now() + rng.skewed(Nanos.millis(1), Nanos.millis(300));
            there.endAt(later);
            eventQueue.at(
                    later + 1,
                    () -> {
                        farLearns();
                        network.gone(this);
                    });
        }
    }

    private void nearLearns() {
        near.run(() -> {
            if (nearHasIt) {
                nearHasIt = false;
                nearEnd.broke();
            }
        });
    }

    private void farLearns() {
        far.run(() -> {
            if (farHasIt) {
                farHasIt = false;
                farEnd.broke();
            }
        });
    }
}
