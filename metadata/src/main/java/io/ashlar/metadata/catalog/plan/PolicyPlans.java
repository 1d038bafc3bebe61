package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Decision.Answered;
import io.ashlar.metadata.catalog.plan.Decision.Proposed;
import io.ashlar.metadata.catalog.rules.KeyHolders;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;

/**
 * Validates changes of a volume's policy, and turns them into log events. The policy consists of
 * the mirror count, the rate limits and the wrapped encryption key.
 */
final class PolicyPlans {

    private PolicyPlans() {}

    static Decision configure(TablesView tables, LeaderView leader, Command.ConfigureVolume c) {
        VolumeRow row = VolumePlans.existing(tables, c.volume());
        if (row.policy().equals(c.next())) {
            return new Answered(new Answer.Volume(Views.volume(tables, row.id()).orElseThrow()));
        }
        if (!row.policy().equals(c.expected())) {
            throw new Refusal(
                    ErrorCode.CONFLICT,
                    "volume '"
                            + row.name()
                            + "' was changed meanwhile: check its settings, and try again");
        }
        if (!c.next().sameKey(row.policy())) {
            throw new Refusal(
                    ErrorCode.INVALID,
                    "volume '%s' was created %s, which cannot be changed: copy it to another volume instead"
                            .formatted(
                                    row.name(),
                                    row.policy().key().isPresent()
                                            ? "with its own encryption key"
                                            : "without encryption"));
        }
        if (!c.next().key().equals(row.policy().key())) {
            KeyHolders.checkRewrap(
                    tables,
                    leader.reports(),
                    row.policy().key().orElseThrow(),
                    c.next().key().orElseThrow());
        }
        if (c.next().mirrors() > row.policy().mirrors()) {
            Placement.over(tables, leader.cutOff()).checkServers(row.name(), c.next().mirrors());
        }
        return new Proposed(new Event.VolumeConfigured(row.id(), row.policy(), c.next()));
    }
}
