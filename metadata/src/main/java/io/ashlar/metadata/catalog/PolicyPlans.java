package io.ashlar.metadata.catalog;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.Plan.Answered;
import io.ashlar.metadata.catalog.Plan.Proposed;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;

/** Plans how a volume is to be kept. */
final class PolicyPlans {

    private PolicyPlans() {}

    static Plan configure(TablesView tables, Observed observed, Command.ConfigureVolume c) {
        VolumeRow row = VolumePlans.existing(tables, c.volume());
        if (row.policy().equals(c.next())) {
            return new Answered(new Answer.Volume(Views.volume(tables, row.id()).orElseThrow()));
        }
        if (!row.policy().equals(c.expected())) {
            throw new Refusal(
                    ErrorCode.CONFLICT,
                    "volume '" + row.name() + "' was changed meanwhile: look at it, and try again");
        }
        if (!c.next().sameKey(row.policy())) {
            throw new Refusal(
                    ErrorCode.INVALID,
                    "volume '%s' was made %s, and stays so: copy it to another volume instead"
                            .formatted(
                                    row.name(),
                                    row.policy().key().isPresent()
                                            ? "with a key of its own"
                                            : "without encryption"));
        }
        if (!c.next().key().equals(row.policy().key())) {
            KeyHolders.checkRewrap(
                    tables,
                    observed.reports(),
                    row.policy().key().orElseThrow(),
                    c.next().key().orElseThrow());
        }
        if (c.next().mirrors() > row.policy().mirrors()) {
            Placement.over(tables, observed.cutOff()).checkServers(row.name(), c.next().mirrors());
        }
        return new Proposed(new Event.VolumeConfigured(row.id(), row.policy(), c.next()));
    }
}
