package io.ashlar.metadata.catalog.periodic;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.balance.MoveScheduler;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/**
 * Starts the moves of mirrors that drain devices, correct classes and zones, and even out the
 * devices' fill. {@code Repairs} completes or cancels them. Only the leader runs it. Not
 * thread-safe.
 */
public final class Balancer {

    private final MoveScheduler scheduler = new MoveScheduler();

    /** Resets its state after an election. */
    public void restart() {
        scheduler.restart();
    }

    /** Returns the commands to propose now. The time is in nanoseconds of a monotonic clock. */
    public List<Command> due(TablesView tables, GroupState group, long now) {
        return scheduler.due(tables, group.view(), now);
    }
}
