package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Counts of the extents and volumes that have too few mirrors. They are computed from the indexes,
 * so healthy volumes are not read.
 *
 * @param extents the number of extents with fewer reachable in-sync mirrors than required
 * @param moving the number of extents with a mirror that is being replaced or moved
 * @param fewestCopies the lowest number of such mirrors, for each volume that has an extent with
 *     too few, including deleted volumes that are kept for clones
 */
public record Shortage(int extents, int moving, Map<VolumeId, Integer> fewestCopies) {

    /**
     * Computes the counts.
     *
     * @param missing the devices whose mirrors are unreachable
     */
    public static Shortage of(TablesView tables, Set<DeviceId> missing) {
        Count count = new Count(DrillRule.volumes(tables));
        Set<ExtentId> unsettled = new HashSet<>();
        tables.unsettled()
                .scan((id, volume) -> {
                    unsettled.add(id);
                    count.check(
                            tables,
                            tables.volumes().require(volume),
                            tables.extents().require(id),
                            missing);
                });
        // An extent outside the unsettled index has the required mirrors, all in sync.
        Map<VolumeExtent, Integer> gone = new HashMap<>();
        for (DeviceId device : missing) {
            Views.scanMirrors(tables, device, (_, at) -> gone.merge(at, 1, Integer::sum));
        }
        gone.forEach((at, mirrors) -> {
            if (!unsettled.contains(at.extent())) {
                count.add(at.volume(), at.wanted() - mirrors, at.wanted());
            }
        });
        return new Shortage(count.extents, count.moving, count.fewestCopies);
    }

    private static final class Count {
        int extents;
        int moving;
        final Map<VolumeId, Integer> fewestCopies = new HashMap<>();

        /** The temporary volumes of drills, whose loss harms no user. */
        private final Set<VolumeId> ignored;

        Count(Set<VolumeId> ignored) {
            this.ignored = ignored;
        }

        void check(TablesView tables, VolumeRow volume, ExtentRow row, Set<DeviceId> missing) {
            int available = Availability.copies(tables, row, missing);
            int wanted = volume.policy().mirrors();
            add(volume.id(), available, wanted);
            moving += row.retiring().isEmpty() && row.mirrors().size() == wanted ? 0 : 1;
        }

        void add(VolumeId volume, int available, int wanted) {
            if (ignored.contains(volume)) {
                return;
            }
            if (available < wanted) {
                extents++;
                fewestCopies.merge(volume, available, Math::min);
            }
        }
    }
}
