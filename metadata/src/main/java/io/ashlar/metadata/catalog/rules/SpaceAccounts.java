package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Finds the space of volumes. Lists, metrics and quotas all get their figures here. An extent
 * counts once for each mirror that its policy requires, so a repair or move changes nothing. Not
 * thread-safe.
 */
public final class SpaceAccounts {

    /** The maximum number of volumes that are kept after {@link #volume} has read them. */
    private static final int MAX_LOADED = 8;

    private final TablesView tables;
    private final ExtentSizes sizes;
    private final Optional<Map<ExtentId, Integer>> copies;
    private final Map<VolumeId, VolumeSpace> loaded = new HashMap<>();

    private SpaceAccounts(
            TablesView tables,
            Map<ServerId, ServerReport> reports,
            Optional<Map<ExtentId, Integer>> copies) {
        this.tables = tables;
        this.sizes = new ExtentSizes(tables, reports);
        this.copies = copies;
    }

    /** Counts the mirrors on all devices. */
    public static SpaceAccounts of(TablesView tables, Map<ServerId, ServerReport> reports) {
        return new SpaceAccounts(tables, reports, Optional.empty());
    }

    /** Counts only the mirrors on these devices. */
    public static SpaceAccounts on(
            TablesView tables, Map<ServerId, ServerReport> reports, List<DeviceId> devices) {
        Map<ExtentId, Integer> copies = new HashMap<>();
        for (DeviceId device : devices) {
            Views.scanMirrors(
                    tables, device, (_, at) -> copies.merge(at.extent(), 1, Integer::sum));
        }
        return new SpaceAccounts(tables, reports, Optional.of(copies));
    }

    /** Counts one mirror of each of these extents. */
    public static SpaceAccounts ofExtents(
            TablesView tables, Map<ServerId, ServerReport> reports, Set<ExtentId> extents) {
        return new SpaceAccounts(
                tables,
                reports,
                Optional.of(extents.stream().collect(Collectors.toMap(id -> id, _ -> 1))));
    }

    /** Returns the space of a volume, which must exist. */
    public VolumeSpace volume(VolumeId id) {
        if (loaded.size() >= MAX_LOADED && !loaded.containsKey(id)) {
            loaded.clear();
        }
        return loaded.computeIfAbsent(
                id,
                _ -> {
                    VolumeRow row = tables.volumes().require(id);
                    return space(
                            row,
                            Views.snapshots(tables, id),
                            index -> tables.extents().require(row.extents().get(index)));
                });
    }

    /**
     * Visits the volumes with a counted mirror whose name, or last name, begins with a prefix. It
     * reads every volume's row.
     */
    public void forEach(String prefix, Consumer<VolumeSpace> visitor) {
        ReadAhead rows = new ReadAhead(tables);
        tables.volumes()
                .scan((id, row) -> {
                    if (row.name().startsWith(prefix)
                            && (copies.isEmpty()
                                    || row.extents().stream()
                                            .anyMatch(copies.get()::containsKey))) {
                        visitor.accept(
                                space(row, rows.snapshots(id), index -> rows.extent(row, index)));
                    }
                });
    }

    private VolumeSpace space(
            VolumeRow row, List<SnapshotRow> snapshots, IntFunction<ExtentRow> extents) {
        ExtentGroup.Builder groups = new ExtentGroup.Builder(snapshots);
        boolean known = true;
        for (int index = 0; index < row.extents().size(); index++) {
            ExtentId id = row.extents().get(index);
            int count =
                    copies.isPresent() ? copies.get().getOrDefault(id, 0) : row.policy().mirrors();
            Optional<MirrorSpace> space =
                    count == 0 ? Optional.empty() : sizes.of(extents.apply(index));
            if (space.isPresent()) {
                groups.add(index, count, space.get());
            }
            known &= count == 0 || space.isPresent();
        }
        // A volume that never had a coordinator was never written.
        return new VolumeSpace(
                row, snapshots, groups.build(), known || row.lease().equals(Lease.NEVER));
    }
}
