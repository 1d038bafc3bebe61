package io.ashlar.metadata.catalog.plan;

import static io.ashlar.metadata.catalog.plan.Decision.Answered;
import static io.ashlar.metadata.catalog.plan.Decision.Proposed;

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
import io.ashlar.metadata.model.Feature;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.ServerReport;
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

    static Decision acquire(TablesView tables, LeaderView leader, Command.AcquireLease c) {
        VolumeRow volume = volume(tables, c.volume());
        checkAbilities(tables, leader, volume, c.holder().server());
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

    /**
     * The code is {@code LOCKED}, on which the server forwards its clients' I/O to another. A
     * server without encryption does not know that code, so it gets the lease and hands it over
     * later.
     */
    private static void checkHealth(
            TablesView tables, LeaderView leader, VolumeRow volume, ServerId server) {
        if (Feature.ENCRYPTION.supportedBy(leader.reports().getOrDefault(server, ServerReport.NONE))
                && LeaseAvoidance.forbids(tables, leader, volume, server)) {
            throw new Refusal(
                    ErrorCode.LOCKED,
                    "server '%s' is impaired or cut off, so another server must coordinate volume '%s': see 'ashlar explain'"
                            .formatted(server, volume.name()));
        }
    }

    /**
     * Refuses a coordinator whose version lacks a feature that the volume uses. Without support for
     * snapshots, it would resync mirrors without their snapshots. Without support for publications,
     * it would admit every client. Without support for encryption, it would store plaintext.
     * Without support for a minimum number of copies, it would acknowledge writes on fewer. Without
     * support for NVMe, it would not fence a host's abandoned paths.
     */
    private static void checkAbilities(
            TablesView tables, LeaderView leader, VolumeRow volume, ServerId server) {
        ServerReport report = leader.reports().get(server);
        boolean published = !volume.publications().rows().isEmpty();
        boolean encrypted = volume.policy().key().isPresent();
        if (report == null && (volume.origin().isPresent() || published || encrypted)) {
            throw Refusal.unavailable(
                    "volume '%s' is %s, and server '%s' has not yet reported whether it supports that: try again in a moment"
                            .formatted(
                                    volume.name(),
                                    encrypted ? "encrypted" : published ? "published" : "a clone",
                                    server));
        }
        if (volume.policy().givenMinCopies() > 1) {
            checkMinCopies(volume, server, Optional.ofNullable(report));
        }
        if (report != null && !Feature.ENCRYPTION.supportedBy(report) && encrypted) {
            throw new Refusal(
                    ErrorCode.WRONG_VERSION,
                    "volume '%s' is encrypted, and server '%s' runs a version without encryption: upgrade it"
                            .formatted(volume.name(), server));
        }
        if (report != null
                && !Feature.SNAPSHOTS.supportedBy(report)
                && (volume.origin().isPresent()
                        || !Views.snapshots(tables, volume.id()).isEmpty())) {
            throw new Refusal(
                    ErrorCode.WRONG_VERSION,
                    "volume '%s' has snapshots or is a clone, and server '%s' runs a version without support for snapshots: upgrade it on that server"
                            .formatted(volume.name(), server));
        }
        if (report != null && !Feature.EXTERNAL_SOURCES.supportedBy(report) && volume.hasSource()) {
            throw new Refusal(
                    ErrorCode.WRONG_VERSION,
                    "volume '%s' reads from a backup or an NBD export, and server '%s' runs a version that cannot: upgrade it"
                            .formatted(volume.name(), server));
        }
        if (report != null && !Feature.PUBLICATIONS.supportedBy(report) && published) {
            throw new Refusal(
                    ErrorCode.WRONG_VERSION,
                    "volume '%s' is published to nodes, and server '%s' runs a version that does not restrict access to them: upgrade it"
                            .formatted(volume.name(), server));
        }
        if (report != null
                && !Feature.NVME.supportedBy(report)
                && !volume.publications().hosts().isEmpty()) {
            throw new Refusal(
                    ErrorCode.WRONG_VERSION,
                    "volume '%s' is published to NVMe hosts, and server '%s' runs a version without NVMe: upgrade it"
                            .formatted(volume.name(), server));
        }
    }

    private static void checkMinCopies(
            VolumeRow volume, ServerId server, Optional<ServerReport> report) {
        String rule =
                "volume '%s' requires %s copies of each write"
                        .formatted(volume.name(), volume.policy().minCopies());
        if (report.isEmpty()) {
            throw Refusal.unavailable(
                    "%s, and server '%s' has not yet reported whether it supports that: try again in a moment"
                            .formatted(rule, server));
        }
        if (!Feature.MIRROR_RULES.supportedBy(report.get())) {
            throw new Refusal(
                    ErrorCode.WRONG_VERSION,
                    "%s, and server '%s' runs a version that does not enforce that: upgrade it"
                            .formatted(rule, server));
        }
    }

    static Decision release(TablesView tables, Command.ReleaseLease c) {
        VolumeRow volume = volume(tables, c.volume());
        Lease lease = volume.lease();
        if (lease.equals(new Lease(c.epoch(), Optional.of(c.holder())))) {
            return new Proposed(new Event.LeaseReleased(c.volume(), c.holder(), c.epoch()));
        }
        if (lease.equals(new Lease(c.epoch(), Optional.empty()))) {
            return new Answered(new Answer.Done());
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
