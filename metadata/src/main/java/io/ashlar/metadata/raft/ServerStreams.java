package io.ashlar.metadata.raft;

import io.ashlar.common.time.Durations;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerRow;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The servers whose heartbeat streams are open at this peer. Such a server may rest between its
 * heartbeats: it is woken when there is news, and its machine ends the stream with the process.
 * Thread-safe; time is passed in, as nanoseconds of any monotonic clock.
 */
final class ServerStreams {
    /**
     * With a frozen leader, a heartbeat needs 1.1 s more to find the next: within a term of 2 s.
     */
    private static final Duration LONGEST_REST = Duration.ofMillis(800);

    /**
     * Those that rest all send a heartbeat when they are woken, and each must be answered in time.
     */
    static final int MOST_RESTING = 64;

    private record Open(Runnable wake, boolean mayRest) {}

    private final Map<Holder, Open> open = new ConcurrentHashMap<>();
    private final Duration rest;
    private final Runnable ended;
    private final Calm sinceWaking;

    /**
     * Begins without any.
     *
     * @param term of a session
     * @param ended called when a stream has
     */
    ServerStreams(Duration term, Runnable ended, long now) {
        this.rest = Collections.min(List.of(Durations.times(term, 2, 5), LONGEST_REST));
        this.ended = ended;
        this.sinceWaking = new Calm(Durations.times(Calm.BEFORE_REST, 1, 2), now);
    }

    /**
     * Returns how long the server may wait between two heartbeats; zero if it must not rest.
     *
     * @param wake does not block, and stands for the stream
     */
    synchronized Duration opened(Holder process, Runnable wake) {
        boolean mayRest = open.size() < MOST_RESTING;
        open.put(process, new Open(wake, mayRest));
        return mayRest ? rest : Duration.ZERO;
    }

    synchronized void closed(Holder process, Runnable wake) {
        Open known = open.get(process);
        if (known != null && known.wake().equals(wake)) {
            open.remove(process);
            ended.run();
        }
    }

    boolean has(ServerRow server) {
        return open.containsKey(new Holder(server.id(), server.nonce()));
    }

    /** There is news: wakes all, unless they are still awake from the last. */
    void wake(long now) {
        if (sinceWaking.holds(now)) {
            sinceWaking.disturb(now);
            open.values().stream().filter(Open::mayRest).map(Open::wake).forEach(Runnable::run);
        }
    }
}
