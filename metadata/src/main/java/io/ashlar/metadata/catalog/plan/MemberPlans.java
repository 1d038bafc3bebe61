package io.ashlar.metadata.catalog.plan;

import static io.ashlar.metadata.catalog.plan.Plan.Proposed;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.event.Event;
import java.util.HashSet;

/**
 * Turns a coordinator's requests to change in-sync sets into log events. Their preconditions (the
 * lease epoch and the set's version) are checked only when the events are applied, so that all
 * answers follow the order of the log. If the leader checked them here and answered at once, the
 * answer to a resent request could overtake the original request, which may still be waiting in the
 * log.
 */
final class MemberPlans {
    private static final int MAX_CHANGES = 16_384;

    private MemberPlans() {}

    static Plan change(Command.ChangeMembers c) {
        if (c.changes().isEmpty() || c.changes().size() > MAX_CHANGES) {
            throw Refusal.invalid(
                    "a batch has 1 to %s changes, not %s"
                            .formatted(MAX_CHANGES, c.changes().size()));
        }
        for (Command.MemberChange change : c.changes()) {
            if (change instanceof Command.Activate activation) {
                check(activation);
            }
        }
        return new Proposed(new Event.MembersChanged(c.changes()));
    }

    private static void check(Command.Activate a) {
        if (a.firstSeq() < 1
                || a.keep().isEmpty()
                || new HashSet<>(a.keep()).size() < a.keep().size()) {
            throw Refusal.invalid(
                    "extent %s cannot be activated with the set %s from seq %s"
                            .formatted(a.extent(), a.keep(), a.firstSeq()));
        }
    }
}
