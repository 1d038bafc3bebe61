package io.ashlar.metadata.catalog.plan;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.VolumeVersion;
import io.ashlar.metadata.table.TablesView;

/** Makes the plan of a command depend on a volume's version. */
final class ConditionPlans {
    private ConditionPlans() {}

    static Plan plan(TablesView tables, Command.IfMatch c, Plan inner) {
        if (inner instanceof Plan.Answered(Answer answer)
                && (answer instanceof Answer.Rejected || hasKey(c.command()))) {
            return inner;
        }
        VolumeVersion version = VolumeVersion.of(Views.namedOrRetained(tables, c.volume()));
        if (!c.tags().contains(version.tag())) {
            throw Refusal.conflict(
                    "volume '%s' has changed, and now has the ETag %s"
                            .formatted(c.volume(), version.tag()));
        }
        return inner instanceof Plan.Proposed(Event change)
                ? new Plan.Proposed(new Event.Conditional(version, change))
                : inner;
    }

    /** Such a command succeeds without an event only when it is repeated. */
    private static boolean hasKey(Command command) {
        return command instanceof Command.OnBehalf c && c.key().isPresent();
    }
}
