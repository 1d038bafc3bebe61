package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.PathStates;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.PublishedSubsystem;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;

/** Lists what is published to an NVMe host. It reads only that host's volumes. */
public final class SubsystemLists {

    private SubsystemLists() {}

    public static Answer answer(TablesView tables, Query.ListPublished q) {
        return new Answer.Published(list(tables, q.hostNqn()));
    }

    private static List<PublishedSubsystem> list(TablesView tables, String host) {
        List<HostSubsystem> keys =
                tables.table(Schema.PUBLISHED)
                        .keys(HostSubsystem.first(host), HostSubsystem.last(host));
        if (keys.isEmpty()) {
            return List.of();
        }
        ClusterId cluster = tables.cluster().id().orElseThrow();
        List<ServerRow> servers = tables.servers().rows();
        List<PublishedSubsystem> subsystems = new ArrayList<>();
        for (HostSubsystem key : keys) {
            VolumeRow volume = tables.volumes().require(key.volume());
            subsystems.add(
                    new PublishedSubsystem(
                            nqn(cluster, volume, key),
                            PathStates.listed(tables, volume, servers),
                            publications(tables, volume, key).requiresAuthentication(host)));
        }
        return List.copyOf(subsystems);
    }

    private static Publications publications(
            TablesView tables, VolumeRow volume, HostSubsystem key) {
        return key.snapshot()
                .map(id -> Views.snapshot(tables, key.volume(), id).orElseThrow().publications())
                .orElse(volume.publications());
    }

    private static PublicationNqn nqn(ClusterId cluster, VolumeRow volume, HostSubsystem key) {
        SubsystemNqn base = new SubsystemNqn(cluster, key.volume(), key.snapshot());
        return key.snapshot().isPresent()
                ? PublicationNqn.of(base)
                : volume.publications().of(key.host()).orElseThrow().nqn(base);
    }
}
