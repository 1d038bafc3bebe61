package io.ashlar.ops.work;

import io.ashlar.metadata.api.Command;
import java.time.Duration;
import java.util.List;

/** Finds the tasks of one kind in the mapping tables, for a {@link Poller}. One thread calls it. */
public interface TaskKind<T extends Task<?, ?>> {

    /**
     * The answer to one poll.
     *
     * @param claimed the tasks that this process should be running
     * @param claims the commands that would claim further tasks
     * @param pause the time until the next poll
     */
    record Poll<T>(List<T> claimed, List<Command> claims, Duration pause) {}

    /** The worker, which has this kind's limits. */
    Worker<T> worker();

    Poll<T> poll();

    /**
     * Whether the end of a task causes a poll, which delays neither its report nor the next task.
     */
    default boolean pollsAfterEachTask() {
        return true;
    }

    /** Gives up the claims and resources. It is called after the tasks have been cancelled. */
    default void close() {}
}
