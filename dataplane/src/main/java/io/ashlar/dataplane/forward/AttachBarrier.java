package io.ashlar.dataplane.forward;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clients that have come to one volume, and wait until nothing can land on what they write that
 * they had asked for on another way. One roll call serves all that wait; who comes while it is
 * under way waits for the next. On the volume's loop.
 */
final class AttachBarrier {

    private static final Logger LOG = LoggerFactory.getLogger(AttachBarrier.class);

    /** Somebody with clients of the volume. */
    interface Participant {

        /**
         * {@code counted} runs when clients that have left by now can take no effect any more but
         * by what was executed before.
         */
        void callRoll(Runnable counted);
    }

    private final Supplier<List<? extends Participant>> participants;
    private List<Runnable> waiting = new ArrayList<>();
    private List<Runnable> covered = List.of();
    private int uncounted;

    /**
     * Nobody has come.
     *
     * @param participants to call, as it stands when a roll call begins
     */
    AttachBarrier(Supplier<List<? extends Participant>> participants) {
        this.participants = participants;
    }

    /** A client has come; {@code settled} runs when it may write. */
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
        uncounted = called.size() + 1; // the last is this loop: who answers at once ends nothing
        called.forEach(this::ask);
        counted();
    }

    /** Who fails counts as asked: everybody who comes later would else wait for it for ever. */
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
