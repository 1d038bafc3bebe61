package io.ashlar.dataplane.nvme;

import io.ashlar.dataplane.nvme.protocol.Capabilities;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** The I/O queues of a controller, which share its attachment. Runs on the volume's loop. */
final class IoQueues {

    private final Semaphore extraQueues;
    private final Map<Integer, IoQueue> open = new HashMap<>();
    private int count = 1;
    private boolean allocated;
    private boolean used;

    /** Creates an empty set. Each queue beyond the first takes a permit of {@code extraQueues}. */
    IoQueues(Semaphore extraQueues) {
        this.extraQueues = extraQueues;
    }

    /** Returns the highest id of a queue. */
    int count() {
        return count;
    }

    /** Sets the number of queues, once. Returns it, or empty if a queue has been connected. */
    OptionalInt allocate(int wanted) {
        if (used) {
            return OptionalInt.empty();
        }
        while (!allocated
                && count < Math.min(wanted, Capabilities.IO_QUEUES)
                && extraQueues.tryAcquire()) {
            count++;
        }
        allocated = true;
        return OptionalInt.of(count);
    }

    boolean isFree(int id) {
        return !open.containsKey(id);
    }

    void add(int id, IoQueue queue) {
        used = true;
        open.put(id, queue);
    }

    void remove(int id) {
        open.remove(id);
    }

    /** The action may close queues. */
    void forEach(Consumer<IoQueue> action) {
        List.copyOf(open.values()).forEach(action);
    }

    /** Closes the queues whose connections the host has closed, even if that has not been read. */
    void closeAbandoned() {
        forEach(queue -> {
            if (queue.closedByHost()) {
                queue.close();
            }
        });
    }

    /**
     * Resumes all queues, and runs a resend once one that has commands in flight is within the
     * budget. To wait for all could deadlock: only the resend frees what the first ones have taken.
     */
    void whenBudgetAllows(Runnable resend) {
        Resend pending = new Resend(resend);
        pending.allowed = open.values().stream().allMatch(IoQueue::isIdle);
        forEach(queue -> queue.whenBudgetAllows(queue.isIdle() ? () -> {} : pending::allow));
        pending.asked = true;
        pending.runIfDue();
    }

    /** Runs once, and not before all queues were asked to resume: it may suspend them again. */
    private static final class Resend {

        private final Runnable action;
        private boolean asked;
        private boolean allowed;
        private boolean done;

        Resend(Runnable action) {
            this.action = action;
        }

        void allow() {
            allowed = true;
            runIfDue();
        }

        void runIfDue() {
            if (asked && allowed && !done) {
                done = true;
                action.run();
            }
        }
    }

    /** Closes all queues for good. */
    void close() {
        extraQueues.release(count - 1);
        count = 1;
        allocated = true;
        forEach(IoQueue::close);
    }
}
