package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Lookups on restore drills, shared by planning, applying and queries. */
public final class DrillRule {

    private DrillRule() {}

    /** Returns the interval between a job's drills; empty if it has no periodic ones. */
    public static Optional<Period> period(TablesView tables, long job) {
        return tables.table(Schema.DRILLS).get(job).flatMap(DrillRow::every);
    }

    /** Returns the row of a drill if that drill is in progress. */
    public static Optional<DrillRow> running(TablesView tables, DrillRun run) {
        return tables.table(Schema.DRILLS)
                .get(run.job())
                .filter(row -> row.run().equals(Optional.of(run)));
    }

    /** Returns the drills in progress. */
    public static List<DrillRow> running(TablesView tables) {
        return tables.table(Schema.RUNNING_DRILLS).rows().stream()
                .map(job -> tables.table(Schema.DRILLS).require(job))
                .toList();
    }

    /** Returns the drill that a runner has claimed. */
    public static Optional<DrillRow> ofRunner(TablesView tables, long runner) {
        return tables.table(Schema.RUNNING_DRILLS)
                .get(runner)
                .flatMap(tables.table(Schema.DRILLS)::get);
    }

    /** Returns the row of a drill if that drill is the next one, and its runner is free. */
    public static Optional<DrillRow> claimable(TablesView tables, DrillRun run) {
        return tables.table(Schema.DRILLS)
                .get(run.job())
                .filter(row ->
                        row.state().idleAfter(run.epoch() - 1)
                                && tables.runners().get(run.runner()).isPresent()
                                && ofRunner(tables, run.runner()).isEmpty());
    }

    /** Returns the temporary volume that has this name. */
    public static Optional<VolumeId> volume(TablesView tables, String name) {
        if (!DrillVolume.isName(name)) {
            return Optional.empty();
        }
        return volumes(tables).stream()
                .filter(id -> Views.name(tables, id).equals(name))
                .findFirst();
    }

    /** Returns the temporary volumes of all drills. */
    public static Set<VolumeId> volumes(TablesView tables) {
        return running(tables).stream()
                .flatMap(row -> row.volume().stream())
                .map(DrillVolume::id)
                .collect(Collectors.toSet());
    }

    /** Whether a volume is the temporary volume of a drill. */
    public static boolean isTemporary(TablesView tables, VolumeId volume) {
        return DrillVolume.isName(Views.name(tables, volume));
    }

    /**
     * Returns the bytes that a drill writes to each mirror of its volume, without those that get
     * none.
     */
    public static Map<MirrorId, Long> reservations(TablesView tables, DrillVolume volume) {
        Map<MirrorId, Long> reserved = new TreeMap<>();
        List<ExtentId> extents = tables.volumes().require(volume.id()).extents();
        for (int i = 0; i < Math.min(extents.size(), volume.reserved().size()); i++) {
            long bytes = volume.reserved().get(i);
            if (bytes > 0) {
                tables.extents()
                        .require(extents.get(i))
                        .mirrors()
                        .forEach(mirror -> reserved.put(mirror, bytes));
            }
        }
        return reserved;
    }
}
