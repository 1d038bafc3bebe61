package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Plan.Answered;
import static io.ashlar.metadata.catalog.Plan.Proposed;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.CommandPlanner;
import io.ashlar.metadata.catalog.plan.Decision;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;

/**
 * Validates a command and turns it into an event for the Raft log, or answers it directly if it
 * changes nothing. This step is called planning.
 *
 * <p>It runs on the leader and sees only the entries that are already applied. Another command in
 * flight may invalidate the plan, so each event carries preconditions that are checked when it is
 * applied. All policy decisions are made here, and none in {@link Applier}.
 */
public final class Planner {

    private Planner() {}

    /** Plans a command without any observations or other metadata peers. */
    public static Plan plan(TablesView tables, Command command) {
        return plan(tables, new GroupState(List.of(), "", 0, Duration.ZERO), command);
    }

    /** Plans a command. Only reads the tables. */
    public static Plan plan(TablesView tables, GroupState group, Command command) {
        return switch (CommandPlanner.plan(tables, group.view(), command)) {
            case Decision.Answered(Answer answer) -> new Answered(answer);
            case Decision.Proposed(Event event) -> new Proposed(event);
        };
    }
}
