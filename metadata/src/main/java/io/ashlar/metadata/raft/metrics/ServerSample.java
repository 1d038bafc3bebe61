package io.ashlar.metadata.raft.metrics;

import io.ashlar.common.metrics.Meaning;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.Map;

/** The leader's metrics for one storage server. */
record ServerSample(
        @Meaning("Whether it has a session: else it is gone, frozen or cut off.") boolean alive,
        @Meaning("Whether the server is being drained.") boolean draining,
        @Meaning("Whether the server is in maintenance mode.") boolean inMaintenance,
        @Meaning("Whether its maintenance mode expired before an operator ended it.")
                boolean maintenanceExpired) {

    static Map<String, ServerSample> of(TablesView tables) {
        Map<String, ServerSample> all = new HashMap<>();
        tables.servers()
                .scan((id, row) ->
                        all.put(
                                id.name(),
                                new ServerSample(
                                        row.alive(),
                                        row.draining(),
                                        row.inMaintenance(),
                                        row.maintenanceExpired())));
        return all;
    }
}
