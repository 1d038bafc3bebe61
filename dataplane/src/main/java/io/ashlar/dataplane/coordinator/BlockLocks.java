package io.ashlar.dataplane.coordinator;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Locks block ranges for read-modify-write operations. A lock is held from the operation's read
 * until its write has been submitted to the extent. Meanwhile no other change of those blocks is
 * submitted, and no later read of them starts (protocol.md, hazard H21). Waiting requests resume in
 * arrival order.
 */
final class BlockLocks {

    /** The block range of a request, with a number that gives the request's arrival order. */
    record Held(long number, long first, long end) {

        boolean isBefore(Held later) {
            return number < later.number && first < later.end && later.first < end;
        }
    }

    private record Waiting(Held blocks, boolean change, Consumer<Held> action) {}

    private final List<Held> held = new ArrayList<>();
    private final List<Waiting> waiting = new ArrayList<>();
    private long numbered;
    private boolean resuming;
    private boolean released;

    /**
     * Runs {@code action}, which submits a change, once no earlier change of these blocks holds a
     * lock or is waiting.
     */
    void pass(long first, long end, Runnable action) {
        if (idle()) {
            action.run();
        } else {
            submit(new Waiting(next(first, end), true, _ -> action.run()));
        }
    }

    /** Like {@link #pass}, but locks the blocks until {@link #release} is called. */
    void hold(long first, long end, Consumer<Held> action) {
        Consumer<Held> holding =
                blocks -> {
                    held.add(blocks);
                    action.accept(blocks);
                };
        submit(new Waiting(next(first, end), true, holding));
    }

    /** Runs {@code action}, which reads, once all earlier overlapping changes are submitted. */
    void read(long first, long end, Runnable action) {
        if (idle()) {
            action.run();
        } else {
            submit(new Waiting(next(first, end), false, _ -> action.run()));
        }
    }

    /** Whether no lock is held and no request waits. */
    boolean idle() {
        return held.isEmpty() && waiting.isEmpty();
    }

    private Held next(long first, long end) {
        return new Held(++numbered, first, end);
    }

    private void submit(Waiting asked) {
        if (mustWait(asked.blocks())) {
            waiting.add(asked);
        } else {
            asked.action().accept(asked.blocks());
        }
    }

    private boolean mustWait(Held blocks) {
        return held.stream().anyMatch(other -> other.isBefore(blocks))
                || waiting.stream()
                        .anyMatch(other -> other.change() && other.blocks().isBefore(blocks));
    }

    /** Unlocks blocks and runs the requests that waited for them. */
    void release(Held blocks) {
        held.remove(blocks);
        released = true;
        if (resuming) {
            return; // reentrant call: the loop below runs again
        }
        resuming = true;
        try {
            while (released) {
                released = false;
                resume();
            }
        } finally {
            resuming = false;
        }
    }

    private void resume() {
        int at = 0;
        while (at < waiting.size()) {
            Waiting next = waiting.get(at);
            if (mustWait(next.blocks())) {
                at++;
            } else {
                waiting.remove(at);
                next.action().accept(next.blocks());
            }
        }
    }
}
