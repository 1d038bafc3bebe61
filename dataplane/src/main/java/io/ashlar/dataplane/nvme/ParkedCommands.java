package io.ashlar.dataplane.nvme;

import io.ashlar.dataplane.front.ByteBudget;
import java.util.ArrayDeque;

/**
 * The commands of a connection that wait for its window, oldest first. The data in the capsule of
 * the first one is within the connection's allowance. That of the others counts against the waiting
 * share of the server's budget, so that many connections cannot fill the heap.
 */
final class ParkedCommands {

    private final ByteBudget budget;
    private final ArrayDeque<IoCommand> commands = new ArrayDeque<>();

    ParkedCommands(ByteBudget budget) {
        this.budget = budget;
    }

    boolean isEmpty() {
        return commands.isEmpty();
    }

    /** Appends a command, unless its data does not fit. A command without data always fits. */
    boolean offer(IoCommand command) {
        int bytes = command.heldBytes();
        if (bytes > 0 && !commands.isEmpty() && !budget.takeWaitingForNew(bytes)) {
            return false;
        }
        commands.add(command);
        return true;
    }

    IoCommand first() {
        return commands.element();
    }

    void removeFirst() {
        commands.remove();
        if (!commands.isEmpty()) {
            budget.giveWaiting(first().heldBytes());
        }
    }

    void clear() {
        while (!commands.isEmpty()) {
            removeFirst();
        }
    }
}
