package io.ashlar.metadata.catalog.health;

import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.stream.Stream;

/** Describes the volumes, snapshots and clones with blocks that no reachable mirror can read. */
public final class LostBlockProblems {

    private LostBlockProblems() {}

    /** Returns the first problems of each sort. */
    public static List<Problem> find(Health health) {
        TablesView tables = health.tables;
        List<VolumeRow> volumes =
                health.lost.candidates().stream().map(id -> tables.volumes().require(id)).toList();
        if (volumes.isEmpty()) {
            return List.of();
        }
        // A blocked copy and a damaged replica have problems of their own.
        Stream<VolumeRow> unreported =
                volumes.stream()
                        .filter(volume -> !health.hasUnreadableBlock(volume.id()))
                        .filter(volume -> !ReplicationHealth.isReplica(tables, volume.id()));
        Stream<VolumeRow> clones = health.parents.clonesOf(health.parents::isDamaged);
        return Stream.of(
                        describe(health, unreported, VolumeFault.Kind.UNREADABLE_BLOCK),
                        describe(health, clones, VolumeFault.Kind.PARENT_DAMAGED),
                        describe(health, volumes.stream(), VolumeFault.Kind.SNAPSHOT_DAMAGED))
                .flatMap(problems -> problems.limit(ProblemKind.MAX_LISTED))
                .toList();
    }

    private static Stream<Problem> describe(
            Health health, Stream<VolumeRow> volumes, VolumeFault.Kind kind) {
        return volumes.flatMap(volume ->
                health
                        .of(volume)
                        .fault(kind)
                        .map(fault -> fault.asUnreadable(Views.reference(health.tables, volume)))
                        .stream());
    }
}
