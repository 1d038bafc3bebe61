package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A volume whose writes wait, because an extent has fewer copies than the policy's minimum. A copy
 * is a server with a reachable in-sync mirror.
 *
 * @param copies the number of copies of the extent that has the fewest
 */
public record CopyShortage(VolumeRow volume, int copies) {

    /**
     * Finds these volumes, sorted by name. It omits those without any copy of some extent, whose
     * reads wait too.
     *
     * @param degraded the volumes with too few reachable in-sync mirrors
     * @param missing the devices whose mirrors are unreachable
     */
    public static List<CopyShortage> find(
            TablesView tables, Set<VolumeId> degraded, Set<DeviceId> missing) {

        // During a move, a volume may have enough mirrors and still have them on too few servers.
        Set<VolumeId> candidates = new HashSet<>(degraded);
        tables.unsettled().scan((_, volume) -> candidates.add(volume));
        return candidates.stream()
                .map(id -> tables.volumes().get(id).orElseThrow())
                .filter(volume -> volume.policy().minCopies() > 1 && !volume.deleted())
                .map(volume -> new CopyShortage(volume, copies(tables, volume, missing)))
                .filter(found ->
                        found.copies > 0 && found.copies < found.volume.policy().minCopies())
                .sorted(Comparator.comparing(found -> found.volume.name()))
                .toList();
    }

    private static int copies(TablesView tables, VolumeRow volume, Set<DeviceId> missing) {
        return volume.extents().stream()
                .mapToInt(id ->
                        Availability.copies(
                                tables, tables.extents().get(id).orElseThrow(), missing))
                .min()
                .orElseThrow();
    }

    /** Describes the problem and its remedies. */
    Problem problem() {
        return new Problem(
                Problem.WRITES_WAIT,
                volume.name(),
                "writes to volume '%s' wait: it has %d of the %d in-sync copies that it requires; bring back its other mirrors, or accept the risk with 'ashlar volume set %s --min-copies %d'"
                        .formatted(
                                volume.name(),
                                copies,
                                volume.policy().minCopies(),
                                volume.name(),
                                copies));
    }
}
