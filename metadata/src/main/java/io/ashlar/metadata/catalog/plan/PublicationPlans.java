package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Decision.Answered;
import io.ashlar.metadata.catalog.plan.Decision.Proposed;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/**
 * Validates the commands that grant a node (a client machine) access to a volume or revoke that
 * access, and turns them into log events. Such a grant is called a publication. Once a volume has
 * publications, only those nodes may use it.
 */
final class PublicationPlans {

    private static final int MAX_NODE_NAME = 256;

    private PublicationPlans() {}

    static Decision publish(TablesView tables, LeaderView leader, Command.PublishVolume c) {
        VolumeRow volume = Views.named(tables, c.volume());
        if (c.node().isEmpty() || c.node().length() > MAX_NODE_NAME) {
            throw new Refusal(
                    ErrorCode.INVALID,
                    "a node's name must have 1 to " + MAX_NODE_NAME + " characters");
        }
        Publications now = volume.publications();
        Optional<Publication> existing = now.of(c.node());
        if (existing.isPresent()) {
            return repeated(tables, volume, existing.get(), c);
        }
        now.rows().stream()
                .filter(other -> !c.shared() || !other.shared())
                .findFirst()
                .ifPresent(other -> {
                    throw new Refusal(
                            ErrorCode.IN_USE,
                            "volume '%s' is published to node '%s'"
                                    .formatted(volume.name(), other.node()));
                });
        if (now.rows().size() >= Publications.MOST) {
            throw new Refusal(
                    ErrorCode.INVALID,
                    "volume '%s' is published to %d nodes, which is the maximum"
                            .formatted(volume.name(), Publications.MOST));
        }
        SnapshotPlans.checkServers(
                tables, leader.reports(), ServerReport.PUBLICATIONS, "publications");
        return new Proposed(
                new Event.VolumePublished(
                        volume.id(), now.with(c.node(), c.readOnly(), c.shared())));
    }

    private static Decision repeated(
            TablesView tables, VolumeRow volume, Publication existing, Command.PublishVolume c) {
        if (existing.readOnly() != c.readOnly() || existing.shared() != c.shared()) {
            throw new Refusal(
                    ErrorCode.ALREADY_EXISTS,
                    "volume '%s' is published to node '%s' already, %s and %s"
                            .formatted(
                                    volume.name(),
                                    c.node(),
                                    existing.readOnly() ? "read-only" : "read-write",
                                    existing.shared() ? "shared" : "exclusive"));
        }
        return unchanged(tables, volume);
    }

    private static Decision unchanged(TablesView tables, VolumeRow volume) {
        return new Answered(new Answer.Volume(Views.volume(tables, volume.id()).orElseThrow()));
    }

    static Decision unpublish(TablesView tables, Command.UnpublishVolume c) {
        VolumeRow volume = Views.named(tables, c.volume());
        Publications now = volume.publications();
        boolean existing =
                now.rows().stream()
                        .filter(row -> c.node().isEmpty() || c.node().equals(row.node()))
                        .anyMatch(row -> c.number() == 0 || c.number() == row.number());
        if (!existing) {
            return unchanged(tables, volume);
        }
        return new Proposed(
                new Event.VolumePublished(
                        volume.id(), c.node().isEmpty() ? now.empty() : now.without(c.node())));
    }
}
