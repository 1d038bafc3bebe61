package io.ashlar.metadata.catalog.space;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.HoldRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.SpaceAccounts;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSpace;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the deleted volumes, earlier points and scheduled snapshots on one device. */
final class RecoveryData {

    /** Only this many volumes are considered together, which bounds the leader's memory. */
    private static final int MAX_VOLUMES = 1000;

    private record Holding(VolumeSpace volume, List<Expendable> candidates, long bytes) {}

    private final TablesView tables;
    private final LeaderView leader;
    private final HoldRule holds;
    private final Map<String, List<Expendable>> points = new HashMap<>();

    RecoveryData(TablesView tables, LeaderView leader) {
        this.tables = tables;
        this.leader = leader;
        this.holds = HoldRule.withoutClock(tables);
    }

    /**
     * Returns the permitted deletions that free these bytes on a device; none if that is
     * impossible.
     */
    List<Expendable> freeing(DeviceId device, long bytes, Predicate<SpaceOrder.Rank> permitted) {
        Set<VolumeId> volumes = new TreeSet<>();
        Set<ExtentId> extents = new HashSet<>();
        Views.scanMirrors(
                tables,
                device,
                (key, at) -> {
                    // An out-of-sync mirror may lack the data that the size reports show.
                    if (tables.extents().require(at.extent()).inSync().contains(key.mirror())) {
                        volumes.add(at.volume());
                        extents.add(at.extent());
                    }
                });
        SpaceAccounts accounts = SpaceAccounts.ofExtents(tables, leader.reports(), extents);
        PriorityQueue<Holding> largest =
                new PriorityQueue<>(Comparator.comparingLong(Holding::bytes));
        for (VolumeId id : volumes) {
            List<Expendable> candidates =
                    candidates(id).filter(each -> permitted.test(each.rank())).toList();
            if (!candidates.isEmpty()) {
                VolumeSpace volume = accounts.volume(id);
                largest.add(new Holding(volume, candidates, Selection.frees(volume, candidates)));
            }
            if (largest.size() > MAX_VOLUMES) {
                largest.remove();
            }
        }
        return Selection.freeing(
                bytes,
                largest.stream()
                        .flatMap(each -> each.candidates().stream())
                        .distinct()
                        .sorted(
                                Comparator.comparing(Expendable::rank)
                                        .thenComparing(largestTenantFirst(largest))
                                        .thenComparingLong(Expendable::atMillis))
                        .toList(),
                largest.stream()
                        .collect(
                                Collectors.toMap(
                                        each -> each.volume().row().id(), Holding::volume)));
    }

    /**
     * Orders deleted volumes by what all those of their tenant hold. Otherwise a tenant that keeps
     * filling and deleting volumes would displace the older ones of the others.
     */
    private Comparator<Expendable> largestTenantFirst(Collection<Holding> holdings) {
        List<String> prefixes =
                tables.tokens().rows().stream()
                        .filter(token -> token.role() == Role.VOLUMES && !token.prefix().isEmpty())
                        .map(TokenRow::prefix)
                        .sorted()
                        .toList();
        Map<Expendable, String> tenants = new HashMap<>();
        Map<String, Long> bytes = new HashMap<>();
        for (Holding holding : holdings) {
            if (holding.candidates().getFirst() instanceof Expendable.Volume deleted) {
                String tenant =
                        prefixes.stream()
                                .filter(deleted.row().name()::startsWith)
                                .findFirst()
                                .orElse("");
                tenants.put(deleted, tenant);
                bytes.merge(tenant, holding.bytes(), Long::sum);
            }
        }
        return Comparator.comparingLong(
                data -> -bytes.getOrDefault(tenants.getOrDefault(data, ""), 0L));
    }

    private Stream<Expendable> candidates(VolumeId volume) {
        List<SnapshotRow> snapshots = Views.namedSnapshots(tables, volume);
        Optional<DeletedVolume> deleted = DeletionRule.find(tables, volume);
        if (deleted.isPresent()) {
            return Stream.of(
                    new Expendable.Volume(
                            deleted.get(),
                            tables.volumes().require(volume).parent(),
                            deleted.get().keepSnapshots() ? List.of() : snapshots));
        }
        return Stream.concat(
                ReplicationRule.groupOf(tables, volume).stream()
                        .flatMap(group ->
                                points
                                        .computeIfAbsent(group.name(), _ -> earlierPoints(group))
                                        .stream()),
                snapshots.stream()
                        .filter(row -> row.schedule() != 0 && row.taken())
                        .filter(row -> holds.allows(row, HoldRule.Deletion.SPACE))
                        .map(Expendable.Snapshot::new));
    }

    private List<Expendable> earlierPoints(ReplicationRow group) {
        return ReplicationRule.expendablePoints(tables, group).stream()
                .<Expendable>map(point ->
                        new Expendable.Point(
                                group.name(),
                                point,
                                ReplicationRule.snapshots(tables, group, point)))
                .toList();
    }
}
