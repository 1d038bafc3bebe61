package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotGroup.Stage;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rules for snapshot groups, which capture several volumes at the same instant (protocol.md,
 * "Snapshots"). The volumes' coordinators go through three steps:
 *
 * <ol>
 *   <li>Each coordinator reports that it is ready.
 *   <li>Once all are ready, each holds back its volume's writes, and reports that.
 *   <li>Once all are holding back writes, each marks the snapshot's place in its volume's sequence
 *       of writes (the snapshot point), and lets the writes continue.
 * </ol>
 *
 * <p>A coordinator that has reached step 2 either finishes or abandons the group, and never starts
 * over. This guarantees that there is an instant at which the writes of all volumes were held back.
 */
public final class SnapshotGroups {

    private SnapshotGroups() {}

    /**
     * Returns the snapshots of a group that is not taken yet, or none if there is no such group.
     */
    public static List<SnapshotRow> planned(TablesView tables, SnapshotId group) {
        List<SnapshotRow> rows = new ArrayList<>();
        tables.table(Schema.PLANNED)
                .get(group)
                .flatMap(volume -> Views.snapshot(tables, volume, group))
                .flatMap(SnapshotRow::group)
                .ifPresent(of ->
                        tables.table(Schema.PLANNED)
                                .scan(
                                        of.first(),
                                        of.last(),
                                        (id, volume) -> rows.add(row(tables, volume, id))));
        return rows;
    }

    private static SnapshotRow row(TablesView tables, VolumeId volume, SnapshotId id) {
        return Views.snapshot(tables, volume, id).orElseThrow();
    }

    /**
     * Returns all snapshots of this one's group if it is still planned, and otherwise only this
     * one.
     */
    public static List<SnapshotRow> withGroup(TablesView tables, SnapshotRow row) {
        return row.taken() || row.group().isEmpty()
                ? List.of(row)
                : planned(tables, row.group().get().first());
    }

    public static Optional<SnapshotRow> planned(TablesView tables, VolumeId volume, SnapshotId id) {
        return tables.table(Schema.PLANNED)
                .get(id)
                .filter(volume::equals)
                .map(_ -> row(tables, volume, id));
    }

    public static Answer answer(TablesView tables, SnapshotId group) {
        return new Answer.Snapshots(
                planned(tables, group).stream().map(row -> row.taken(List.of())).toList());
    }

    /**
     * Whether the lease holder may report this stage. HOLDING must follow READY in the same epoch,
     * and only once.
     */
    public static boolean canAdvance(TablesView tables, SnapshotRow row, long epoch, Stage next) {
        SnapshotGroup group = row.group().orElseThrow();
        boolean ready = group.stage() == Stage.READY;
        boolean leased =
                tables.volumes().has(row.volume(), volume -> volume.lease().epoch() == epoch);
        return leased
                && switch (next) {
                    case READY -> ready || group.stage() == Stage.PLANNED;
                    case HOLDING -> ready && group.epoch() == epoch;
                    case PLANNED, CUT, TAKEN -> false;
                };
    }

    /**
     * Whether a snapshot point may be recorded. In a group, the coordinator must be holding back
     * writes.
     */
    public static boolean mayRecordPoint(SnapshotRow row, long epoch) {
        return row.cuts().isEmpty()
                && row.group()
                        .map(of -> of.stage() == Stage.HOLDING && of.epoch() == epoch)
                        .orElse(true);
    }
}
