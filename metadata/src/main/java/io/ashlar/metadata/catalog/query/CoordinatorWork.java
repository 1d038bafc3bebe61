package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.KeyHolders;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.LeaseRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds volumes whose mirrors could be brought back or moved, or that an operator's override lets
 * go on, if only somebody coordinated them, or if their coordinator knew.
 */
public final class CoordinatorWork {

    private CoordinatorWork() {}

    /**
     * Those that {@code server} should look after. One that is cut off looks after nothing, and
     * nobody takes a volume over to bring back what is there.
     */
    public static List<VolumeRow> needingCoordinator(
            TablesView tables, LeaderView leader, ServerId server) {
        Set<VolumeId> snapshotting = withPlannedSnapshots(tables);
        Availability availability = new Availability(tables, leader.cutOff());
        return unsettled(tables, snapshotting)
                .filter(volume ->
                        candidateCoordinator(tables, leader, availability, volume, snapshotting)
                                .equals(Optional.of(server)))
                .toList();
    }

    /** The servers for which {@link #needingCoordinator} or {@link #replanned} has a volume. */
    public static Set<ServerId> serversWithWork(TablesView tables, LeaderView leader) {
        Set<VolumeId> snapshotting = withPlannedSnapshots(tables);
        Availability availability = new Availability(tables, leader.cutOff());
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
        return servers;
    }

    /** All volumes that anybody may have to look after. */
    private static Stream<VolumeRow> unsettled(TablesView tables, Set<VolumeId> snapshotting) {
        Set<VolumeId> unsettled = new TreeSet<>(snapshotting);
        tables.unsettled().scan((_, volume) -> unsettled.add(volume));
        return unsettled.stream().map(id -> tables.volumes().get(id).orElseThrow());
    }

    private static boolean uncoordinated(TablesView tables, VolumeRow volume) {
        return LeaseRule.basis(tables, volume.lease()).isPresent();
    }

    /** Who should look after the first extent that there is something to do for. */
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
                snapshotting.contains(volume.id()) || Views.mustCopyFromParent(tables, volume);
        for (ExtentId id : volume.extents()) {
            ExtentRow extent = tables.extents().get(id).orElseThrow();
            // A takeover for a mirror that cannot be copied to would not be the last.
            boolean work =
                    requested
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
            Optional<ServerId> member =
                    extent.current().stream()
                            .map(mirror -> serverOf(tables, mirror))
                            .filter(availability::has)
                            .filter(at -> KeyHolders.canServe(leader.reports(), volume, at))
                            .min(Comparator.naturalOrder());
            if (member.isPresent()) {
                return member;
            }
        }
        return Optional.empty();
    }

    /** One that is to go is brought back only while too few stay. */
    private static boolean needsResync(ExtentRow extent, VolumeRow volume, MirrorId mirror) {
        return !extent.retiring().contains(mirror) || extent.staying() < volume.policy().mirrors();
    }

    /** Whether a member can leave because enough others stay. */
    private static boolean retirable(ExtentRow extent, VolumeRow volume) {
        return extent.staying() >= volume.policy().mirrors()
                && extent.inSync().size() > extent.staying();
    }

    /** Volumes of which snapshots are to be taken. */
    private static Set<VolumeId> withPlannedSnapshots(TablesView tables) {
        return new TreeSet<>(tables.planned().rows());
    }

    /** Those of them that {@code server} coordinates. */
    public static List<VolumeId> withPlannedSnapshots(TablesView tables, ServerId server) {
        return withPlannedSnapshots(tables).stream()
                .filter(id -> holds(server, tables.volumes().get(id).orElseThrow()))
                .toList();
    }

    private static boolean holds(ServerId server, VolumeRow volume) {
        return volume.lease().holder().filter(h -> h.server().equals(server)).isPresent();
    }

    /**
     * Those that {@code server} coordinates and whose mirrors move, or that have grown since, of
     * which snapshots are to be taken, that are to copy what they inherit, or that were deleted.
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
                || Views.mustCopyFromParent(tables, volume)
                || snapshotting.contains(volume.id())
                || volume.outgrown()
                || volume.extents().stream().anyMatch(id -> moves(tables, volume, id));
    }

    private static boolean moves(TablesView tables, VolumeRow volume, ExtentId id) {
        ExtentRow extent = tables.extents().get(id).orElseThrow();
        return !extent.retiring().isEmpty() || extent.mirrors().size() != volume.policy().mirrors();
    }

    private static ServerId serverOf(TablesView tables, MirrorId mirror) {
        return tables.locations().get(mirror).orElseThrow().server();
    }
}
