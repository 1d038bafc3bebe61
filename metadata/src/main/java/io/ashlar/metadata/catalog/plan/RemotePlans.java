package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/**
 * Validates the commands on remotes, and what the two clusters of a replication group tell each
 * other about their settings.
 */
final class RemotePlans {
    private RemotePlans() {}

    static Plan set(TablesView tables, Command.SetRemote c) {
        VolumePlans.checkName("remote", c.name());
        Optional<RemoteRow> before = tables.table(Schema.REMOTES).get(c.name());
        if (before.isEmpty()
                && tables.table(Schema.REMOTES).rows().size() >= RemoteRow.MAX_REMOTES) {
            throw Refusal.invalid("a cluster has at most " + RemoteRow.MAX_REMOTES + " remotes");
        }
        return changed(
                c.name(),
                before,
                Optional.of(
                        new RemoteRow(
                                c.name(),
                                c.settings(),
                                before.map(RemoteRow::runner).orElse(0L),
                                before.map(RemoteRow::cluster).orElse(""),
                                "")));
    }

    static Plan remove(TablesView tables, Command.RemoveRemote c) {
        for (ReplicationRow group : tables.table(Schema.REPLICATIONS).rows()) {
            if (group.remote().equals(c.name()) && !group.state().role().offers()) {
                throw Refusal.inUse(
                        "group '%s' is a replica of remote '%s': promote or delete it first"
                                .formatted(group.name(), c.name()));
            }
        }
        return changed(c.name(), Optional.of(existing(tables, c.name())), Optional.empty());
    }

    static Plan report(TablesView tables, Command.ReportRemote c) {
        RemoteRow before = existing(tables, c.name());
        checkRunner(tables, before.runner(), c.runner());
        return changed(
                c.name(),
                Optional.of(before),
                Optional.of(
                        new RemoteRow(
                                c.name(),
                                before.settings(),
                                c.runner(),
                                before.cluster().isEmpty() ? c.cluster() : before.cluster(),
                                Utf8.oneLine(c.failure(), ReplicationPlans.MAX_FAILURE))));
    }

    /** Requires the claimant to be alive, and to be the owner unless that has gone. */
    static void checkRunner(TablesView tables, long owner, long claimant) {
        if (tables.runners().get(claimant).isEmpty()
                || (owner != claimant && tables.runners().get(owner).isPresent())) {
            throw new Refusal(ErrorCode.FENCED, "another runner serves this remote");
        }
    }

    private static RemoteRow existing(TablesView tables, String name) {
        return tables.table(Schema.REMOTES)
                .get(name)
                .orElseThrow(() -> Refusal.notFound("there is no remote '" + name + "'"));
    }

    private static Plan changed(String name, Optional<RemoteRow> before, Optional<RemoteRow> next) {
        return before.equals(next)
                ? Plan.DONE
                : new Plan.Proposed(new Event.RemoteChanged(name, before, next));
    }

    /** The primary takes the replica's period, because it judges the lag by that. */
    static Plan reportPeriod(TablesView tables, Command.ReportPeriod c) {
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

    static Plan recordSettings(TablesView tables, Command.RecordPeerSettings c) {
        if (!ReplicationRule.existing(tables, c.name()).id().equals(c.id())) {
            throw ReplicationRule.notFound(c.name());
        }
        return new Plan.Proposed(
                new Event.PeerSettingsRecorded(c.name(), c.id(), c.settings(), Optional.empty()));
    }
}
