package io.ashlar.dataplane.forward;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the old requests of a reconnected client from overwriting its new writes. Those requests
 * may still be queued on the server that the client used before.
 *
 * <p>A newly attached client must therefore wait for a roll call. In a roll call, this class asks
 * every server that has clients of the volume to drop the clients that have disconnected, and waits
 * for all replies. One roll call serves all clients that were waiting when it began; a client that
 * attaches during a roll call waits for the next one. Runs on the volume's loop.
 */
final class AttachBarrier {

    private static final Logger LOG = LoggerFactory.getLogger(AttachBarrier.class);

    /** A server that may have clients of the volume. */
    interface Participant {

        /**
         * Runs {@code counted} once no further request of a disconnected client can be executed.
         */
        void callRoll(Runnable counted);
    }

    private final Supplier<List<? extends Participant>> participants;
    private List<Runnable> waiting = new ArrayList<>();
    private List<Runnable> covered = List.of();
    private int uncounted;

    /**
     * Creates a barrier.
     *
     * @param participants supplies the servers to check at the start of each roll call
     */
    AttachBarrier(Supplier<List<? extends Participant>> participants) {
        this.participants = participants;
    }

    /** Whether no client waits. */
    boolean idle() {
        return uncounted == 0;
    }

    /** Adds a new client. {@code settled} runs when it may write. */
    void add(Runnable settled) {
        waiting.add(settled);
        if (uncounted == 0) {
            callRoll();
        }
    }

    private void callRoll() {
        covered = waiting;
        waiting = new ArrayList<>();
        List<? extends Participant> called = participants.get();
        uncounted = called.size() + 1; // one more for this method, in case all reply at once
        called.forEach(this::ask);
        counted();
    }

    /**
     * Sends the roll call to one server. A participant that throws counts as having replied,
     * because later clients would otherwise wait for ever.
     */
    private void ask(Participant one) {
        AtomicBoolean open = new AtomicBoolean(true);
        Runnable once =
                () -> {
                    if (open.compareAndSet(true, false)) {
                        counted();
                    }
                };
        try {
            one.callRoll(once);
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("the check for disconnected clients (roll call) failed", e);
            once.run();
        }
    }

    private void counted() {
        uncounted--;
        if (uncounted == 0) {
            List<Runnable> settled = covered;
            if (!waiting.isEmpty()) {
                callRoll();
            }
            settled.forEach(Runnable::run);
        }
    }
}
