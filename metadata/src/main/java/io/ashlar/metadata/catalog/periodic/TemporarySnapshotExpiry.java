package io.ashlar.metadata.catalog.periodic;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.HoldRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.TemporaryHold;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/** Finds the temporary snapshots of processes that were killed. */
public final class TemporarySnapshotExpiry {
    private TemporarySnapshotExpiry() {}

    /** Returns the commands to propose at this time, in ms since 1970. */
    public static List<Command> due(TablesView tables, long nowMillis) {
        HoldRule holds = HoldRule.at(tables, nowMillis);
        return tables.table(Schema.HOLDS).rows().stream()
                .filter(hold -> TemporaryHold.isAbandoned(hold, nowMillis))
                .flatMap(hold -> tables.snapshots().get(hold.snapshot()).stream())
                .filter(row -> tables.volumes().require(row.volume()).live())
                .filter(row -> holds.allows(row, HoldRule.Deletion.REQUESTED))
                .<Command>map(row ->
                        new Command.DeleteSnapshot(Views.name(tables, row.volume()), row.name()))
                .toList();
    }
}
