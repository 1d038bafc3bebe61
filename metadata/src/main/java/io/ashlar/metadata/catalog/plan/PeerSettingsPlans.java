package io.ashlar.metadata.catalog.plan;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/** Validates what the two clusters of a replication group tell each other about their settings. */
final class PeerSettingsPlans {
    private PeerSettingsPlans() {}

    /** The primary takes the replica's period, because it judges the lag by that. */
    static Plan period(TablesView tables, Command.ReportPeriod c) {
        ReplicationRow row = ReplicationRule.existing(tables, c.name());
        if (!row.id().equals(c.id()) || !row.remote().equals(c.remote())) {
            throw ReplicationRule.notFound(c.name());
        }
        if (c.every().seconds() < ReplicationSettings.MIN_SECONDS
                || c.every().seconds() > ReplicationSettings.MAX_SECONDS) {
            throw Refusal.invalid("the period must be 5s to 1w");
        }
        Optional<GroupSettings> known = tables.table(Schema.PEER_SETTINGS).get(c.name());
        return !row.state().role().offers()
                        || (known.isPresent() && row.settings().every().equals(c.every()))
                ? Plan.DONE
                : new Plan.Proposed(
                        new Event.PeerSettingsRecorded(
                                c.name(),
                                c.id(),
                                known.orElse(GroupSettings.UNKNOWN),
                                Optional.of(c.every())));
    }

    static Plan settings(TablesView tables, Command.RecordPeerSettings c) {
        if (!ReplicationRule.existing(tables, c.name()).id().equals(c.id())) {
            throw ReplicationRule.notFound(c.name());
        }
        return new Plan.Proposed(
                new Event.PeerSettingsRecorded(c.name(), c.id(), c.settings(), Optional.empty()));
    }
}
