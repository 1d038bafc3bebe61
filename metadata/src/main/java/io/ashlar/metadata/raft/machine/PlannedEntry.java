package io.ashlar.metadata.raft.machine;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.audit.AuditedPlan;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The log entry that the leader has built for a batch of commands from one call. The leader
 * validates each command separately, against the current tables and the events that it has proposed
 * but not yet applied. If the entry has no room for all commands, the leader handles only the first
 * ones, and the caller sends the rest again.
 *
 * @param asked the number of commands in the call
 * @param plans one element for each handled command, in order: the change proposed for it, or empty
 *     if the command changes nothing
 * @param events the content of the log entry: one event for each proposed change
 */
record PlannedEntry(int asked, List<Optional<Proposals.Proposal>> plans, List<Stamped> events) {

    /**
     * No further command is added to an entry once its events cover this many extents. This bounds
     * the size of the entry and of the replies.
     */
    static final int MAX_EXTENTS = 256;

    /**
     * Plans as many commands as fit into an entry.
     *
     * @param millis the wall-clock time, which goes into the log because applying must not read a
     *     clock
     * @param nanos the time on the monotonic clock of the proposals
     */
    static PlannedEntry of(
            TablesView tables,
            GroupState group,
            Proposals proposals,
            Caller caller,
            List<Command> commands,
            long millis,
            long nanos) {
        int budget = MAX_EXTENTS;
        List<Optional<Proposals.Proposal>> plans = new ArrayList<>();
        List<Stamped> events = new ArrayList<>();
        for (int i = 0; i < commands.size() && budget > 0; i++) {
            AuditedPlan planned =
                    AuditedPlan.of(
                            tables,
                            group.view().withInFlight(proposals.inFlightUsage()),
                            caller,
                            commands.get(i));
            switch (planned.plan()) {
                case Plan.Proposed(Event event) -> {
                    Proposals.Proposal proposal = proposals.begin(event, nanos);
                    plans.add(Optional.of(proposal));
                    events.add(new Stamped(event, millis, proposal.late(), planned.entries()));
                    budget -= weight(tables, event.unwrapped());
                }
                case Plan.Answered _ -> plans.add(Optional.empty());
            }
        }
        return new PlannedEntry(commands.size(), plans, events);
    }

    private static int weight(TablesView tables, Event event) {
        if (event instanceof Event.LeaseGranted granted) {
            return tables.volumes().get(granted.volume()).orElseThrow().extents().size();
        }
        return event instanceof Event.VolumeCreated created ? created.extents().size() : 1;
    }

    /** Expands the replies to the events into one reply for each plan. */
    List<Reply> replies(List<Reply> toEvents) {
        Iterator<Reply> next = toEvents.iterator();
        List<Reply> replies = new ArrayList<>();
        plans.forEach(plan -> replies.add(plan.isPresent() ? next.next() : new Reply.Unchanged()));
        return replies;
    }
}
