package io.ashlar.metadata.catalog.periodic;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the maintenance windows that have run out, so that a forgotten one cannot delay repair for
 * ever.
 */
public final class MaintenanceExpiry {
    private MaintenanceExpiry() {}

    /** Returns the commands to propose at this time of the leader's clock, in ms since 1970. */
    public static List<Command> due(TablesView tables, long nowMillis) {
        List<Command> due = new ArrayList<>();
        for (ServerRow row : tables.servers().rows()) {
            row.maintenance()
                    .filter(window -> !window.expired() && window.untilMillis() <= nowMillis)
                    .ifPresent(window ->
                            due.add(new Command.ExpireMaintenance(row.id(), window.untilMillis())));
        }
        return due;
    }
}
