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
 * Checks a command and turns it into an event, or an answer where nothing is to change. Runs on the
 * leader against what it has applied; the event's preconditions guard against what else is under
 * way. All judgement is here and none in {@link Applier}.
 */
public final class Planner {

    private Planner() {}

    /** Plans a command in a group of one peer, this one. */
    public static Plan plan(TablesView tables, Command command) {
        return plan(tables, new GroupState(List.of(), "", 0, Duration.ZERO), command);
    }

    /** Plans a command; reads the tables only. */
    public static Plan plan(TablesView tables, GroupState group, Command command) {
        return switch (CommandPlanner.plan(tables, group.view(), command)) {
            case Decision.Answered(Answer answer) -> new Answered(answer);
            case Decision.Proposed(Event event) -> new Proposed(event);
        };
    }
}
