package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Answers the query for the clients of volumes, from the servers' reports. */
public final class ClientLists {

    private ClientLists() {}

    public static Answer.Clients answer(TablesView tables, LeaderView leader, Query.ListClients q) {
        Set<VolumeId> wanted = Set.copyOf(q.volumes());
        List<AttachedClient> found = new ArrayList<>();
        boolean complete = true;
        for (ServerRow server : tables.servers().rows()) {
            if (server.alive()) {
                Optional<List<AttachedClient>> reported =
                        leader.report(server.id()).load().clients();
                complete &= reported.isPresent();
                reported.orElse(List.of()).stream()
                        .filter(client -> wanted.contains(client.volume()))
                        .forEach(found::add);
            }
        }
        return new Answer.Clients(found, complete);
    }
}
