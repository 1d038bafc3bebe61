package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.Eligibility;
import io.ashlar.metadata.catalog.rules.KeyHolders;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.HashSet;
import java.util.Set;

/**
 * Validates changes of a volume's policy, and turns them into log events. The policy consists of
 * the mirror count, the rules for the mirrors, the rate limits and the wrapped encryption key.
 */
final class PolicyPlans {
    private PolicyPlans() {}

    static Plan configure(TablesView tables, LeaderView leader, Command.ConfigureVolume c) {
        // The kept snapshots of a deleted volume still need its key, so that can be rewrapped.
        VolumeRow row =
                tables.volumes()
                        .get(c.volume())
                        .filter(volume -> volume.recoverable() || Views.hasName(tables, volume))
                        .filter(_ -> c.next().withKey(c.expected().key()).equals(c.expected()))
                        .orElseGet(() -> VolumePlans.existing(tables, c.volume()));
        VolumePolicy next = withDeferral(tables, row, c.next());
        if (row.policy().equals(next)) {
            return new Answered(Views.answer(tables, row.id()));
        }
        if (!row.policy()
                .equals(c.expected().withMinCopiesDeferred(row.policy().minCopiesDeferred()))) {
            throw Refusal.conflict(
                    "volume '"
                            + row.name()
                            + "' was changed meanwhile: check its settings, and try again");
        }
        if (!next.sameKey(row.policy())) {
            throw Refusal.invalid(
                    "volume '%s' was created %s, which cannot be changed: copy it to another volume instead"
                            .formatted(
                                    row.name(),
                                    row.policy().key().isPresent()
                                            ? "with its own encryption key"
                                            : "without encryption"));
        }
        if (!next.key().equals(row.policy().key())) {
            KeyHolders.checkRewrap(
                    tables,
                    leader.reports(),
                    row.policy().key().orElseThrow(),
                    next.key().orElseThrow());
        }
        boolean stricter =
                (next.strictZones() && !row.policy().strictZones())
                        || (next.deviceClass().isPresent()
                                && !next.deviceClass().equals(row.policy().deviceClass()));
        if (stricter || next.mirrors() > row.policy().mirrors()) {
            Placement placement = Placement.over(tables, leader);
            placement.checkServers(row.name(), next);
            if (stricter) {
                checkMovesFit(tables, placement, row, next);
            }
        }
        return new Proposed(new Event.VolumeConfigured(row.id(), row.policy(), next));
    }

    /**
     * Defers the default minimum of copies while it would stop writes only because the number of
     * mirrors was raised. A deleted volume can change only its key, so it stays deferred.
     */
    static VolumePolicy withDeferral(TablesView tables, VolumeRow row, VolumePolicy next) {
        return next.withMinCopiesDeferred(
                next.raisesDefaultMinCopies(row.policy())
                        && (!row.live() || !Availability.hasSecondCopy(tables, row)));
    }

    /** Refuses a policy if a mirror that it rejects has no device to move to. */
    private static void checkMovesFit(
            TablesView tables, Placement placement, VolumeRow volume, VolumePolicy next) {
        for (ExtentId id : volume.extents()) {
            ExtentRow extent = tables.extents().require(id);
            long bytes = volume.extentSize(extent.index());
            Set<ServerId> servers = new HashSet<>();
            Set<String> zones = new HashSet<>();
            for (MirrorId mirror : Eligibility.compliant(tables, next, extent.mirrors())) {
                servers.add(Views.serverOf(tables, mirror));
            }
            while (servers.size() < next.mirrors()) {
                servers.forEach(server -> zones.add(tables.servers().require(server).zone()));
                servers.add(
                        placement
                                .placeOne(next, servers, zones, bytes)
                                .orElseThrow(() -> Placement.noSpace(volume.name(), next, bytes))
                                .server());
            }
        }
    }
}
