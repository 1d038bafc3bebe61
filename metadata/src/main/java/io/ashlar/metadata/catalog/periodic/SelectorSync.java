package io.ashlar.metadata.catalog.periodic;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.SelectorQueue;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/** The leader's periodic task that keeps the derived schedules in step with the selectors. */
public final class SelectorSync {

    private SelectorSync() {}

    /** Returns the commands to propose now. */
    public static List<Command> due(TablesView tables) {
        return SelectorQueue.hasWork(tables) ? List.of(new Command.ApplySelectors()) : List.of();
    }
}
