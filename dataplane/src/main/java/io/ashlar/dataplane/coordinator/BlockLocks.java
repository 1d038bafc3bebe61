package io.ashlar.dataplane.coordinator;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps a read-modify-write apart from what comes after it: between its read and the moment its
 * write has a place in the order, no other change of any of its blocks gets one, and no later read
 * of them begins (H21). What must wait goes on in the order in which it came.
 */
final class BlockLocks {

    /** Blocks that a change needs, numbered as it came. */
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

    /** Runs {@code action}, which gives a change its place, as soon as no earlier one hinders. */
    void pass(long first, long end, Runnable action) {
        if (idle()) {
            action.run();
        } else {
            submit(new Waiting(next(first, end), true, _ -> action.run()));
        }
    }

    /** As {@link #pass}; the blocks are held from when {@code action} runs to their release. */
    void hold(long first, long end, Consumer<Held> action) {
        Consumer<Held> holding =
                blocks -> {
                    held.add(blocks);
                    action.accept(blocks);
                };
        submit(new Waiting(next(first, end), true, holding));
    }

    /** Runs {@code action}, which reads, when all earlier changes of the blocks have a place. */
    void read(long first, long end, Runnable action) {
        if (idle()) {
            action.run();
        } else {
            submit(new Waiting(next(first, end), false, _ -> action.run()));
        }
    }

    /** Whether every change has gone on to its extent. */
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

    /** Lets blocks go and runs what waited for them. */
    void release(Held blocks) {
        held.remove(blocks);
        released = true;
        if (resuming) {
            return; // called by what the loop below has let go: it looks again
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
