package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.IdentityRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.table.TablesView;

/** Validates the command that gives a volume the identity of another. */
final class IdentityPlans {
    private IdentityPlans() {}

    static Plan adopt(TablesView tables, Command.AdoptIdentity c) {
        if (IdentityRule.of(tables, c.row().volume()).equals(c.row().identity())) {
            return Plan.DONE;
        }
        Refusal.throwIfPresent(ErrorCode.IN_USE, IdentityRule.obstacle(tables, c.row()));
        return new Plan.Proposed(new Event.IdentityAdopted(c.row()));
    }
}
