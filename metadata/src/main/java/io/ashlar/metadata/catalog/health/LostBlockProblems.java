package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Describes the volumes, snapshots and clones with blocks that no reachable mirror can read. */
public final class LostBlockProblems {

    private LostBlockProblems() {}

    /** Returns the first problems of each sort. */
    public static List<Problem> find(Health health) {
        TablesView tables = health.tables();
        List<VolumeRow> volumes =
                health.lost().candidates().stream()
                        .map(id -> tables.volumes().require(id))
                        .toList();
        List<VolumeId> clones = new ArrayList<>();
        if (!volumes.isEmpty()) {
            tables.table(Schema.CLONES)
                    .scan((key, clone) -> {
                        if (health.parents().isDamaged(key.origin())) {
                            clones.add(clone);
                        }
                    });
        }
        return Stream.of(
                        // A blocked copy and a damaged replica have problems of their own.
                        describe(
                                health,
                                volumes.stream()
                                        .filter(volume ->
                                                !health.hasUnreadableBlock(volume.id())
                                                        && !ReplicationHealth.isReplica(
                                                                tables, volume.id())),
                                VolumeFault.Kind.UNREADABLE_BLOCK),
                        describe(
                                health,
                                clones.stream()
                                        .map(id -> tables.volumes().require(id))
                                        .filter(VolumeRow::live),
                                VolumeFault.Kind.PARENT_DAMAGED),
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
                        .map(fault -> fault.asUnreadable(Views.reference(health.tables(), volume)))
                        .stream());
    }
}
