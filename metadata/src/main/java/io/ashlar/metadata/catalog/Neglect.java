package io.ashlar.metadata.catalog;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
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
final class Neglect {

    private Neglect() {}

    /**
     * Those that {@code server} should look after. One that is cut off looks after nothing, and
     * nobody takes a volume over to bring back what is there.
     */
    static List<VolumeRow> of(TablesView tables, Observed observed, ServerId server) {
        Set<VolumeId> cuttable = toCut(tables);
        Reach reach = new Reach(tables, observed.cutOff());
        return unsettled(tables, cuttable)
                .filter(volume ->
                        carer(tables, observed, reach, volume, cuttable)
                                .equals(Optional.of(server)))
                .toList();
    }

    /** The servers for which {@link #of} or {@link #replanned} has a volume. */
    static Set<ServerId> called(TablesView tables, Observed observed) {
        Set<VolumeId> cuttable = toCut(tables);
        Reach reach = new Reach(tables, observed.cutOff());
        Set<ServerId> called = new HashSet<>();
        unsettled(tables, cuttable)
                .forEach(volume -> {
                    carer(tables, observed, reach, volume, cuttable).ifPresent(called::add);
                    volume.lease()
                            .holder()
                            .filter(_ -> isReplanned(tables, volume, cuttable))
                            .ifPresent(holder -> called.add(holder.server()));
                });
        return called;
    }

    /** All volumes that anybody may have to look after. */
    private static Stream<VolumeRow> unsettled(TablesView tables, Set<VolumeId> cuttable) {
        Set<VolumeId> unsettled = new TreeSet<>(cuttable);
        tables.unsettled().scan((_, volume) -> unsettled.add(volume));
        return unsettled.stream().map(id -> tables.volumes().get(id).orElseThrow());
    }

    private static boolean uncoordinated(TablesView tables, VolumeRow volume) {
        return LeaseRule.basis(tables, volume.lease()).isPresent();
    }

    /** Who should look after the first extent that there is something to do for. */
    private static Optional<ServerId> carer(
            TablesView tables,
            Observed observed,
            Reach reach,
            VolumeRow volume,
            Set<VolumeId> cuttable) {
        if (!uncoordinated(tables, volume)) {
            return Optional.empty();
        }
        boolean asked = cuttable.contains(volume.id()) || Heritage.toCopy(tables, volume);
        for (ExtentId id : volume.extents()) {
            ExtentRow extent = tables.extents().get(id).orElseThrow();
            // A takeover for a mirror that cannot be copied to would not be the last.
            boolean work =
                    asked
                            || extent.overridden()
                            || !extent.rolledBack().isEmpty()
                            || retirable(extent, volume)
                            || extent.mirrors().stream()
                                    .filter(mirror -> !extent.inSync().contains(mirror))
                                    .filter(mirror -> wanted(extent, volume, mirror))
                                    .anyMatch(reach::has);
            if (!work) {
                continue;
            }
            Optional<ServerId> member =
                    extent.current().stream()
                            .map(mirror -> at(tables, mirror))
                            .filter(reach::has)
                            .filter(at -> KeyHolders.serves(observed.reports(), volume, at))
                            .min(Comparator.naturalOrder());
            if (member.isPresent()) {
                return member;
            }
        }
        return Optional.empty();
    }

    /** One that is to go is brought back only while too few stay. */
    private static boolean wanted(ExtentRow extent, VolumeRow volume, MirrorId mirror) {
        return !extent.retiring().contains(mirror) || extent.staying() < volume.policy().mirrors();
    }

    /** Whether a member can leave because enough others stay. */
    private static boolean retirable(ExtentRow extent, VolumeRow volume) {
        return extent.staying() >= volume.policy().mirrors()
                && extent.inSync().size() > extent.staying();
    }

    /** Volumes of which snapshots are to be taken. */
    private static Set<VolumeId> toCut(TablesView tables) {
        return new TreeSet<>(tables.planned().rows());
    }

    /** Those of them that {@code server} coordinates. */
    static List<VolumeId> toCut(TablesView tables, ServerId server) {
        return toCut(tables).stream()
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
    static List<VolumeRow> replanned(TablesView tables, ServerId server) {
        Set<VolumeId> cuttable = toCut(tables);
        return unsettled(tables, cuttable)
                .filter(volume -> holds(server, volume) && isReplanned(tables, volume, cuttable))
                .toList();
    }

    private static boolean isReplanned(
            TablesView tables, VolumeRow volume, Set<VolumeId> cuttable) {
        return volume.deleted()
                || Heritage.toCopy(tables, volume)
                || cuttable.contains(volume.id())
                || volume.outgrown()
                || volume.extents().stream().anyMatch(id -> moves(tables, volume, id));
    }

    private static boolean moves(TablesView tables, VolumeRow volume, ExtentId id) {
        ExtentRow extent = tables.extents().get(id).orElseThrow();
        return !extent.retiring().isEmpty() || extent.mirrors().size() != volume.policy().mirrors();
    }

    private static ServerId at(TablesView tables, MirrorId mirror) {
        return tables.locations().get(mirror).orElseThrow().server();
    }
}
