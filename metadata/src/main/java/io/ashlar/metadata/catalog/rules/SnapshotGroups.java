package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotGroup.Stage;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Has the coordinators of several volumes cut them at one instant (protocol.md, "Snapshots"). A
 * coordinator is ready; when all are, each holds its volume's changes back; when all do, each cuts,
 * and lets them go. Whoever has held back goes on to cut or gives the group up, and never begins
 * anew: so there is one moment at which all held.
 */
public final class SnapshotGroups {

    private SnapshotGroups() {}

    /** Those of a group that is not taken yet; none if there is no such group. */
    public static List<SnapshotRow> planned(TablesView tables, SnapshotId group) {
        List<SnapshotRow> rows = new ArrayList<>();
        tables.planned()
                .get(group)
                .flatMap(volume -> tables.snapshots().get(new SnapshotKey(volume, group)))
                .flatMap(SnapshotRow::group)
                .ifPresent(of ->
                        tables.planned()
                                .scan(
                                        of.first(),
                                        of.last(),
                                        (id, volume) -> rows.add(row(tables, volume, id))));
        return rows;
    }

    private static SnapshotRow row(TablesView tables, VolumeId volume, SnapshotId id) {
        return tables.snapshots().get(new SnapshotKey(volume, id)).orElseThrow();
    }

    /** A snapshot that is planned with the others of its group, or alone. */
    public static List<SnapshotRow> withGroup(TablesView tables, SnapshotRow row) {
        return row.taken() || row.group().isEmpty()
                ? List.of(row)
                : planned(tables, row.group().get().first());
    }

    public static Optional<SnapshotRow> planned(TablesView tables, VolumeId volume, SnapshotId id) {
        return tables.planned().get(id).filter(volume::equals).map(_ -> row(tables, volume, id));
    }

    public static Answer answer(TablesView tables, SnapshotId group) {
        return new Answer.Snapshots(
                planned(tables, group).stream().map(row -> row.taken(List.of())).toList());
    }

    /** Whether a coordinator can be as far as this: only who was ready holds, and only once. */
    public static boolean canAdvance(TablesView tables, SnapshotRow row, long epoch, Stage next) {
        SnapshotGroup group = row.group().orElseThrow();
        boolean ready = group.stage() == Stage.READY;
        boolean leased =
                tables.volumes()
                        .get(row.volume())
                        .filter(volume -> volume.lease().epoch() == epoch)
                        .isPresent();
        return leased
                && switch (next) {
                    case READY -> ready || group.stage() == Stage.PLANNED;
                    case HOLDING -> ready && group.epoch() == epoch;
                    case PLANNED, CUT, TAKEN -> false;
                };
    }

    /** Whether a snapshot may be cut: one of a group only while its coordinator holds. */
    public static boolean mayRecordPoint(SnapshotRow row, long epoch) {
        return row.cuts().isEmpty()
                && row.group()
                        .map(of -> of.stage() == Stage.HOLDING && of.epoch() == epoch)
                        .orElse(true);
    }
}
