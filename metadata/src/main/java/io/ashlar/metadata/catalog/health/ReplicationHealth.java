package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.replication.GroupHealth;
import io.ashlar.metadata.model.replication.LostRange;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Relates the health of volumes to their replication groups. */
public final class ReplicationHealth {

    private final Health health;
    private final TablesView tables;
    private final boolean unreported;

    public ReplicationHealth(Health health) {
        this.health = health;
        this.tables = health.tables;
        this.unreported = !health.leader.reports().keySet().containsAll(Views.liveServers(tables));
    }

    /** Returns the fault of a volume whose group refuses clients. */
    static Optional<VolumeFault> roleFault(TablesView tables, VolumeId volume) {
        return ReplicationRule.fencing(tables, volume)
                .map(row ->
                        VolumeFault.of(
                                row.lacksPrimary()
                                        ? VolumeFault.Kind.NO_PRIMARY
                                        : VolumeFault.Kind.REPLICA,
                                List.of(),
                                row.name()));
    }

    static boolean isReplica(TablesView tables, VolumeId volume) {
        return ReplicationRule.groupOf(tables, volume)
                .filter(row -> !row.state().role().offers())
                .isPresent();
    }

    public GroupHealth of(ReplicationRow row) {
        return new GroupHealth(
                lost(row), row.state().role().offers() ? "" : outage(row), unreported);
    }

    List<LostRange> lost(ReplicationRow row) {
        LostBlocks lost = health.lost;
        if (row.volumes().stream().noneMatch(lost.candidates()::contains)) {
            return List.of();
        }
        return Stream.concat(
                        ReplicationRule.volumes(tables, row).stream().map(lost::of),
                        row.state().newest().stream()
                                .flatMap(point ->
                                        ReplicationRule.snapshots(tables, row, point).stream())
                                .map(lost::of))
                .flatMap(List::stream)
                .distinct()
                .limit(GroupHealth.MAX_LOST)
                .toList();
    }

    private String outage(ReplicationRow row) {
        return ReplicationRule.volumes(tables, row).stream()
                .flatMap(volume ->
                        health
                                .of(volume)
                                .outage()
                                .map(fault ->
                                        "volume '%s' is unavailable: %s"
                                                .formatted(volume.name(), fault.cause()))
                                .stream())
                .findFirst()
                .orElse("");
    }
}
