package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.FlattenRule;
import io.ashlar.metadata.catalog.rules.KeyHolders;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.LeaseAvoidance;
import io.ashlar.metadata.catalog.rules.LeaseRule;
import io.ashlar.metadata.catalog.rules.RecoveryRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.CoordinatorChoice;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds volumes with pending work for a coordinator: a resync, also of an in-sync mirror that lost
 * power, a mirror move, an in-sync set that an operator has replaced, a requested snapshot, a
 * deleted volume to trim, or a clone that must copy blocks from its parent snapshot. If such a
 * volume has no coordinator, a server must take it over. Otherwise its coordinator must reread the
 * volume's metadata to learn of the work.
 */
public final class CoordinatorWork {

    private CoordinatorWork() {}

    /**
     * Returns the volumes that {@code server} should take over. A server that is cut off gets none,
     * and no volume is taken over to resync a mirror on such a server.
     */
    public static List<VolumeRow> needingCoordinator(
            TablesView tables, LeaderView leader, ServerId server) {
        Set<VolumeId> snapshotting = withPlannedSnapshots(tables);
        Availability availability = new Availability(tables, leader);
        Stream<VolumeRow> unsettled =
                unsettled(tables, snapshotting)
                        .filter(volume ->
                                candidateCoordinator(
                                                tables, leader, availability, volume, snapshotting)
                                        .equals(Optional.of(server)));
        return Stream.concat(
                        unsettled,
                        SuspectRecovery.due(tables, leader)
                                .getOrDefault(server, List.of())
                                .stream())
                .distinct()
                .toList();
    }

    /**
     * Returns the servers for which {@link #needingCoordinator} or {@link #replanned} has a volume,
     * and those that must report the content of a mirror that an override could promote.
     */
    public static Set<ServerId> serversWithWork(TablesView tables, LeaderView leader) {
        Set<VolumeId> snapshotting = withPlannedSnapshots(tables);
        Availability availability = new Availability(tables, leader);
        Set<ServerId> servers = new HashSet<>();
        unsettled(tables, snapshotting)
                .forEach(volume -> {
                    candidateCoordinator(tables, leader, availability, volume, snapshotting)
                            .ifPresent(servers::add);
                    volume.lease()
                            .holder()
                            .filter(_ -> isReplanned(tables, volume, snapshotting))
                            .ifPresent(holder -> servers.add(holder.server()));
                });
        RecoveryRule.candidates(tables).forEach(at -> servers.add(at.server()));
        servers.addAll(SuspectRecovery.due(tables, leader).keySet());
        return servers;
    }

    /** Returns all volumes that may have pending work. */
    private static Stream<VolumeRow> unsettled(TablesView tables, Set<VolumeId> snapshotting) {
        Set<VolumeId> unsettled = new TreeSet<>(snapshotting);
        tables.unsettled().scan((_, volume) -> unsettled.add(volume));
        return unsettled.stream().map(id -> tables.volumes().require(id));
    }

    static boolean uncoordinated(TablesView tables, VolumeRow volume) {
        return LeaseRule.basis(tables, volume.lease()).isPresent();
    }

    /**
     * Chooses a server that has an in-sync mirror of the first extent with pending work. If none of
     * those has the master key of the volume, chooses another server that has it.
     */
    private static Optional<ServerId> candidateCoordinator(
            TablesView tables,
            LeaderView leader,
            Availability availability,
            VolumeRow volume,
            Set<VolumeId> snapshotting) {
        if (!uncoordinated(tables, volume)) {
            return Optional.empty();
        }
        boolean requested =
                snapshotting.contains(volume.id()) || FlattenRule.mustCopy(tables, volume);
        boolean trim = volume.needsTrim();
        for (ExtentId id : volume.extents()) {
            ExtentRow extent = tables.extents().require(id);
            // An out-of-sync mirror counts as work only if it is reachable. Otherwise the volume
            // would be taken over again and again without progress.
            boolean work =
                    requested
                            || trim
                            || extent.overridden()
                            || !extent.rolledBack().isEmpty()
                            || retirable(extent, volume)
                            || extent.mirrors().stream()
                                    .filter(mirror -> !extent.inSync().contains(mirror))
                                    .filter(mirror -> needsResync(extent, volume, mirror))
                                    .anyMatch(availability::has);
            if (!work) {
                continue;
            }
            List<ServerRow> members =
                    extent.current().stream()
                            .map(mirror -> Views.serverOf(tables, mirror))
                            .distinct()
                            .filter(availability::has)
                            .map(at -> tables.servers().require(at))
                            .toList();
            if (!members.isEmpty()) {
                return choose(tables, leader, availability, volume, members);
            }
        }
        return Optional.empty();
    }

    /** Chooses one of these servers, or another one if none of them has the master key. */
    static Optional<ServerId> choose(
            TablesView tables,
            LeaderView leader,
            Availability availability,
            VolumeRow volume,
            List<ServerRow> members) {
        Predicate<ServerRow> able =
                row ->
                        availability.has(row.id())
                                && KeyHolders.canServe(leader.reports(), volume, row.id());
        List<ServerRow> candidates =
                LeaseAvoidance.preferred(
                        tables, leader, volume, members.stream().filter(able).toList());
        if (candidates.isEmpty()) {
            // Mirrors are placed and moved regardless of which servers have the master key.
            candidates =
                    LeaseAvoidance.preferred(
                            tables,
                            leader,
                            volume,
                            tables.servers().rows().stream().filter(able).toList());
        }
        return new CoordinatorChoice(volume.id(), Optional.empty(), Set.of()).best(candidates);
    }

    /** A retiring mirror is resynced only while too few other mirrors are in sync. */
    private static boolean needsResync(ExtentRow extent, VolumeRow volume, MirrorId mirror) {
        return !extent.retiring().contains(mirror) || extent.staying() < volume.policy().mirrors();
    }

    /** Whether a retiring mirror can leave the in-sync set, because enough others are in sync. */
    private static boolean retirable(ExtentRow extent, VolumeRow volume) {
        return extent.staying() >= volume.policy().mirrors()
                && extent.inSync().size() > extent.staying();
    }

    /** Returns the volumes that have planned snapshots. */
    private static Set<VolumeId> withPlannedSnapshots(TablesView tables) {
        return new TreeSet<>(tables.table(Schema.PLANNED).rows());
    }

    /** Returns the volumes that have planned snapshots and that {@code server} coordinates. */
    public static List<VolumeId> withPlannedSnapshots(TablesView tables, ServerId server) {
        return withPlannedSnapshots(tables).stream()
                .filter(id -> holds(server, tables.volumes().require(id)))
                .toList();
    }

    private static boolean holds(ServerId server, VolumeRow volume) {
        return volume.lease().holder().filter(h -> h.server().equals(server)).isPresent();
    }

    /**
     * Returns the volumes whose rows their coordinator, {@code server}, must read again. That is
     * the case if a mirror is moving, a snapshot is planned, the volume was changed or deleted, or
     * the volume must copy its parent's data.
     */
    public static List<VolumeRow> replanned(TablesView tables, ServerId server) {
        Set<VolumeId> snapshotting = withPlannedSnapshots(tables);
        return unsettled(tables, snapshotting)
                .filter(volume ->
                        holds(server, volume) && isReplanned(tables, volume, snapshotting))
                .toList();
    }

    private static boolean isReplanned(
            TablesView tables, VolumeRow volume, Set<VolumeId> snapshotting) {
        return volume.deleted()
                || FlattenRule.mustCopy(tables, volume)
                || snapshotting.contains(volume.id())
                || volume.outgrown()
                || volume.extents().stream().anyMatch(id -> moves(tables, volume, id));
    }

    private static boolean moves(TablesView tables, VolumeRow volume, ExtentId id) {
        ExtentRow extent = tables.extents().require(id);
        return !extent.retiring().isEmpty() || extent.mirrors().size() != volume.policy().mirrors();
    }

    /** Returns the volumes that {@code server} holds without having activated the first extent. */
    public static List<VolumeRow> withUnusedLeases(TablesView tables, ServerId server) {
        return LeaseRule.heldBy(tables, server)
                .filter(volume -> !isActivated(tables, volume))
                .toList();
    }

    private static boolean isActivated(TablesView tables, VolumeRow volume) {
        List<EpochStart> history = tables.extents().require(volume.extents().getFirst()).history();
        return !history.isEmpty() && history.getLast().epoch() == volume.lease().epoch();
    }
}
