package io.ashlar.metadata.catalog.health;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.MirrorStates;
import io.ashlar.metadata.catalog.rules.ReportedDamage;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DamagedPage;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.LostRange;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;

/**
 * Finds the blocks that are known to be bad on every reachable in-sync mirror. Its cost follows the
 * damage that the servers report, and not the number of volumes.
 */
final class LostBlocks {

    /** An extent, and its reachable in-sync mirrors. */
    private record Damaged(ExtentRow extent, List<MirrorId> mirrors) {}

    private final TablesView tables;
    private final ReportedDamage damage;
    private final Map<VolumeId, List<Damaged>> volumes = new TreeMap<>();
    private final Map<SnapshotKey, List<LostRange>> examined = new HashMap<>();

    LostBlocks(TablesView tables, MirrorStates states) {
        this.tables = tables;
        this.damage = states.damage();
        List<ExtentRow> extents =
                states.extentsWithBadBlocks()
                        .sorted(Comparator.comparingInt(ExtentRow::index))
                        .toList();
        for (ExtentRow extent : extents) {
            List<MirrorId> mirrors = states.reachable(extent);
            if (!mirrors.isEmpty() && damage.mirrors().containsAll(mirrors)) {
                volumes.computeIfAbsent(extent.volume(), _ -> new ArrayList<>())
                        .add(new Damaged(extent, mirrors));
            }
        }
    }

    /** Returns the volumes that may have a lost block, also in a snapshot. */
    Set<VolumeId> candidates() {
        return volumes.keySet();
    }

    /** Returns the lost ranges of a volume's present content, in order. None crosses a page. */
    List<LostRange> of(VolumeRow volume) {
        return volume.deleted() ? List.of() : ranges(volume.id(), _ -> DamagedPage.CURRENT);
    }

    /** Returns the lost ranges of a snapshot, without those that it inherits. */
    List<LostRange> of(SnapshotRow snapshot) {
        return examined.computeIfAbsent(
                snapshot.key(),
                _ ->
                        ranges(
                                snapshot.volume(),
                                extent ->
                                        extent < snapshot.cuts().size()
                                                ? snapshot.cuts().get(extent).seq()
                                                : 0));
    }

    /** Returns those of a volume's snapshots that have a name and a lost block. */
    List<SnapshotRow> snapshotsOf(VolumeId volume) {
        return volumes.containsKey(volume)
                ? Views.namedSnapshots(tables, volume).stream()
                        .filter(row -> !of(row).isEmpty())
                        .toList()
                : List.of();
    }

    private List<LostRange> ranges(VolumeId id, IntToLongFunction seqOfExtent) {
        List<LostRange> ranges = new ArrayList<>();
        for (Damaged damaged : volumes.getOrDefault(id, List.of())) {
            VolumeRow volume = tables.volumes().require(id);
            int index = damaged.extent.index();
            long seq = seqOfExtent.applyAsLong(index);
            for (int page : damage.pages(damaged.mirrors.getFirst())) {
                addRuns(
                        volume,
                        index * volume.extentBytes() + (long) page * Blocks.PER_PAGE * Blocks.SIZE,
                        damage.badOnAll(damaged.mirrors, page, seq),
                        ranges);
            }
        }
        return ranges;
    }

    private static void addRuns(
            VolumeRow volume, long pageOffset, BitSet lost, List<LostRange> ranges) {
        int first = lost.nextSetBit(0);
        while (first >= 0) {
            int end = lost.nextClearBit(first);
            long offset = pageOffset + (long) first * Blocks.SIZE;
            long length = Math.min((long) (end - first) * Blocks.SIZE, volume.sizeBytes() - offset);
            if (length > 0) {
                ranges.add(new LostRange(volume.id(), offset, length));
            }
            first = lost.nextSetBit(end);
        }
    }

    /** Names the first of some ranges, and counts the others. */
    static String describe(List<LostRange> ranges) {
        int more = ranges.size() - 1;
        return "%s at offset %s%s"
                .formatted(
                        new ByteSize(ranges.getFirst().length()),
                        ranges.getFirst().offset(),
                        more == 0
                                ? ""
                                : " and " + more + (more == 1 ? " more range" : " more ranges"));
    }
}
