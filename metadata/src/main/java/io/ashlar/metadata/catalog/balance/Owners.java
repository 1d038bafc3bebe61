package io.ashlar.metadata.catalog.balance;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the servers on whose machines the volumes' owners run. An instance serves one pass. */
final class Owners {

    private final TablesView tables;
    private final LeaderView leader;
    private @Nullable Map<VolumeId, List<AttachedClient>> clients;

    Owners(TablesView tables, LeaderView leader) {
        this.tables = tables;
        this.leader = leader;
    }

    /** A large cluster has many clients, and most passes need none. */
    private Map<VolumeId, List<AttachedClient>> clients() {
        if (clients == null) {
            clients =
                    leader.loads()
                            .flatMap(load -> load.clients().orElse(List.of()).stream())
                            .collect(Collectors.groupingBy(AttachedClient::volume));
        }
        return clients;
    }

    /** Returns the volumes that have a client. */
    Set<VolumeId> attached() {
        return clients().keySet();
    }

    /**
     * Whether a volume is published to one machine only, which runs this server. The clients'
     * addresses count only for an owner, because a restore has a publication too.
     */
    boolean isAt(VolumeRow volume, ServerId server) {
        List<Publications.Publication> rows = volume.publications().rows();
        if (rows.size() != 1) {
            return false;
        }
        ServerRow row = tables.servers().require(server);
        return row.runsOn(rows.getFirst().machine())
                || (rows.getFirst().owner().isPresent() && hasAllClients(volume, row));
    }

    private boolean hasAllClients(VolumeRow volume, ServerRow server) {
        List<AttachedClient> attached = clients().getOrDefault(volume.id(), List.of());
        return !attached.isEmpty()
                && attached.stream().allMatch(client -> hasAddressOf(client, server));
    }

    /** A loopback address does not tell the servers of a test cluster apart. */
    private static boolean hasAddressOf(AttachedClient client, ServerRow server) {
        HostPort nbd = server.nbdAddress();
        return !nbd.isLoopback()
                && (client.isLocal()
                        ? client.server().equals(server.id())
                        : client.client().equals(nbd.host()));
    }
}
