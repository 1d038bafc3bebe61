package io.ashlar.metadata.catalog.plan;

import static io.ashlar.metadata.catalog.plan.Plan.Answered;
import static io.ashlar.metadata.catalog.plan.Plan.Proposed;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.KeyHolders;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.LeaseAvoidance;
import io.ashlar.metadata.catalog.rules.LeaseRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.LeaseBasis;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/**
 * Validates requests to acquire or release a volume's lease, and turns them into log events
 * (protocol.md, "Coordinator to metadata group"). A new lease holder always gets a new epoch, even
 * if it is a restarted process of the same server (hazard H13).
 */
final class LeasePlans {
    private LeasePlans() {}

    static Plan acquire(TablesView tables, LeaderView leader, Command.AcquireLease c) {
        VolumeRow volume = volume(tables, c.volume());
        checkReported(leader, volume, c.holder().server());
        // A delayed request from a dead process must not take the volume from its successor.
        ServerPlans.process(tables, c.holder().server(), c.holder().nonce());
        Lease lease = volume.lease();
        if (lease.holder().equals(Optional.of(c.holder()))) {
            return new Answered(
                    new Answer.LeaseGranted(
                            lease.epoch(), Views.volume(tables, c.volume()).orElseThrow()));
        }
        LeaseBasis basis =
                LeaseRule.basis(tables, lease)
                        .or(() -> c.force() ? Optional.of(LeaseBasis.FORCED) : Optional.empty())
                        .orElseThrow(() ->
                                new Refusal(
                                        ErrorCode.HELD,
                                        LeaseRule.describeHolder(tables, volume)
                                                + "; attach there, or hand it over"));
        KeyHolders.check(leader.reports(), volume, c.holder().server());
        if (!c.force()) {
            MaintenancePlans.checkLease(tables, leader, volume, c.holder().server());
            checkHealth(tables, leader, volume, c.holder().server());
        }
        return new Proposed(new Event.LeaseGranted(c.volume(), lease.epoch(), c.holder(), basis));
    }

    /** The code is {@code LOCKED}, on which the server forwards its clients' I/O to another. */
    private static void checkHealth(
            TablesView tables, LeaderView leader, VolumeRow volume, ServerId server) {
        if (LeaseAvoidance.forbids(tables, leader, volume, server)) {
            throw new Refusal(
                    ErrorCode.LOCKED,
                    "server '%s' is impaired or cut off, so another server must coordinate volume '%s': see 'ashlar explain'"
                            .formatted(server, volume.name()));
        }
    }

    /**
     * The leader accepts no report from a server that is too old. Such a coordinator might store
     * plaintext, admit every client, or acknowledge writes on too few copies.
     */
    private static void checkReported(LeaderView leader, VolumeRow volume, ServerId server) {
        if (!leader.reports().containsKey(server)
                && (volume.origin().isPresent()
                        || !volume.publications().rows().isEmpty()
                        || volume.policy().key().isPresent()
                        || volume.policy().givenMinCopies() > 1)) {
            throw Refusal.unavailable(
                    "server '%s' has not yet reported to the metadata leader, so it cannot coordinate volume '%s': try again in a moment"
                            .formatted(server, volume.name()));
        }
    }

    static Plan release(TablesView tables, Command.ReleaseLease c) {
        VolumeRow volume = volume(tables, c.volume());
        Lease lease = volume.lease();
        if (lease.equals(new Lease(c.epoch(), Optional.of(c.holder())))) {
            return new Proposed(new Event.LeaseReleased(c.volume(), c.holder(), c.epoch()));
        }
        if (lease.equals(new Lease(c.epoch(), Optional.empty()))) {
            return Plan.DONE;
        }
        throw Refusal.conflict(
                "volume '%s' is not held by this process of server '%s' in epoch %s: its epoch is %s"
                        .formatted(volume.name(), c.holder().server(), c.epoch(), lease.epoch()));
    }

    static VolumeRow volume(TablesView tables, VolumeId id) {
        return tables.volumes()
                .get(id)
                .orElseThrow(() -> Refusal.notFound("no volume with id " + id));
    }
}
