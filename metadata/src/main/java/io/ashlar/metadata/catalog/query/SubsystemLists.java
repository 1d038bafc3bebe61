package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.NvmePaths;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists what is published to an NVMe host. It reads only that host's volumes. */
public final class SubsystemLists {

    private SubsystemLists() {}

    public static Answer answer(TablesView tables, Query.ListSubsystems q) {
        List<HostSubsystem> keys = new ArrayList<>();
        tables.published()
                .scan(
                        HostSubsystem.first(q.hostNqn()),
                        HostSubsystem.last(q.hostNqn()),
                        (key, _) -> keys.add(key));
        if (keys.isEmpty()) {
            return new Answer.Subsystems(List.of());
        }
        ClusterId cluster = tables.cluster().id().orElseThrow();
        List<ServerRow> servers = tables.servers().rows();
        List<Answer.Subsystem> subsystems = new ArrayList<>();
        for (HostSubsystem key : keys) {
            subsystems.add(
                    new Answer.Subsystem(
                            new SubsystemNqn(cluster, key.volume(), key.snapshot()),
                            NvmePaths.of(key.volume(), placed(tables, key.volume()), servers)));
        }
        return new Answer.Subsystems(subsystems);
    }

    private static Stream<ServerId> placed(TablesView tables, VolumeId volume) {
        return tables.volumes().get(volume).orElseThrow().extents().stream()
                .flatMap(extent -> tables.extents().get(extent).orElseThrow().mirrors().stream())
                .map(mirror -> tables.locations().get(mirror).orElseThrow().server());
    }
}
