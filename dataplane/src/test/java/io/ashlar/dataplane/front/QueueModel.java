package io.ashlar.dataplane.front;

import io.ashlar.dataplane.volume.VolumeActivity;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * A simulation of clients at different servers whose requests pass through a {@link FairShare}, one
 * shared FIFO queue, and a delay. Time is simulated.
 */
final class QueueModel {

    static final long MICRO = 1_000;
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000_000_000;
    static final Duration HANG_TIME = Duration.ofMillis(100);

    private static final Executor LOOP = Runnable::run;

    /** The queue serves a request in a fixed time plus the time of its bytes. */
    record Path(long requestNanos, double bytesPerNano, ToLongFunction<Random> delayNanos) {}

    /** A client that keeps {@code depth} requests outstanding. */
    record Workload(int depth, ToIntFunction<Random> bytes) {}

    private record Event(long nanos, long order, Runnable task) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::nanos).thenComparingLong(Event::order));
    private final VolumeActivity activity = new VolumeActivity();
    private final Random random = new Random(1);
    private Path path;
    private long now;
    private long order;
    private long queueFreeAt;

    QueueModel(Path path) {
        this.path = path;
    }

    void changePath(Path next) {
        path = next;
    }

    /** Serves no further request for a time. */
    void stall(long nanos) {
        queueFreeAt = Math.max(queueFreeAt, now) + nanos;
    }

    /** Adds a volume that is always busy, but causes no load. */
    void addLightNeighbour() {
        activity.reporter().markBusy("light", 4096, now);
        after(100 * MILLI, this::addLightNeighbour);
    }

    Client add(String volume, Workload workload) {
        Client client = new Client(volume, workload);
        for (int i = 0; i < workload.depth(); i++) {
            after(0, client::issue);
        }
        return client;
    }

    void run(long nanos) {
        long end = now + nanos;
        while (!events.isEmpty() && events.element().nanos() <= end) {
            Event event = events.remove();
            now = event.nanos();
            event.task().run();
        }
        now = end;
    }

    /** Runs for a time, and returns the growth of a counter in each second. */
    double rate(LongSupplier counter, long nanos) {
        long before = counter.getAsLong();
        run(nanos);
        return (counter.getAsLong() - before) * (double) SECOND / nanos;
    }

    private void after(long nanos, Runnable task) {
        events.add(new Event(now + nanos, order++, task));
    }

    /** The only connection of a volume. */
    final class Client {

        private final Workload workload;
        private final FairShare share;
        private final ArrayDeque<Integer> deferred = new ArrayDeque<>();
        private long intervalNanos;
        private long burstNanos = 1;
        private long completedAt;
        private long nextIssueAt;
        private long bytes;
        private long requests;

        private Client(String volume, Workload workload) {
            this.workload = workload;
            this.share =
                    new FairShare(
                            new VolumeLoads(activity, HANG_TIME).enter(volume, LOOP),
                            this::pump,
                            (task, nanos) -> after(nanos, task));
        }

        /** Delays requests before they reach the share, as a volume's rate limit does. */
        void limitIops(long iops) {
            intervalNanos = SECOND / iops;
        }

        /** Makes the client issue its requests only at multiples of a period. */
        void issueInBursts(long nanos) {
            burstNanos = nanos;
        }

        /** Returns the time from the start of a burst to the latest completion. */
        long nanosIntoBurst() {
            return completedAt % burstNanos;
        }

        long bytes() {
            return bytes;
        }

        long requests() {
            return requests;
        }

        private void issue() {
            long earliest = Math.max(now, nextIssueAt + intervalNanos);
            nextIssueAt = Math.ceilDiv(earliest, burstNanos) * burstNanos;
            after(nextIssueAt - now, this::receive);
        }

        private void receive() {
            deferred.add(workload.bytes().applyAsInt(random));
            pump();
        }

        private void pump() {
            while (!deferred.isEmpty() && share.admits(deferred.element())) {
                submit(deferred.remove());
            }
        }

        private void submit(int length) {
            long start = now;
            share.begun(length, start);
            long service = path.requestNanos() + (long) (length / path.bytesPerNano());
            queueFreeAt = Math.max(queueFreeAt, now) + service;
            after(
                    queueFreeAt - now + path.delayNanos().applyAsLong(random),
                    () -> {
                        bytes += length;
                        requests++;
                        completedAt = now;
                        share.ended(length, start, now);
                        issue();
                    });
        }
    }
}
