package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Decision.Answered;
import io.ashlar.metadata.catalog.plan.Decision.Proposed;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Feature;
import io.ashlar.metadata.table.TablesView;

/** Validates changes of the settings for deletion, and turns them into log events. */
final class DeletionPlans {

    private static final Period MAX_PERIOD = Period.parse("365d");

    private DeletionPlans() {}

    static Decision configure(TablesView tables, LeaderView leader, Command.ConfigureDeletion c) {
        if (c.settings().equals(DeletionRule.settings(tables))) {
            return new Answered(new Answer.Done());
        }
        c.settings()
                .undeletePeriod()
                .ifPresent(period -> {
                    if (period.seconds() > MAX_PERIOD.seconds()) {
                        throw new Refusal(
                                ErrorCode.INVALID,
                                "the undelete period must be at most %s, not %s"
                                        .formatted(MAX_PERIOD, period));
                    }
                    SnapshotPlans.checkServers(
                            tables, leader.reports(), Feature.UNDELETE, "an undelete period");
                });
        return new Proposed(new Event.DeletionConfigured(c.settings()));
    }
}
