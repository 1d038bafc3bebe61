package io.ashlar.metadata.catalog.periodic;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the deleted volumes whose undelete period has ended. Each pass continues where the last one
 * stopped, so its cost does not grow with their number. Runs on the leader's loop.
 */
public final class DeletedVolumeExpiry {

    private static final int MAX_EXAMINED = 256;
    private static final int MAX_PURGES = 16;

    private String after = "";

    /** Returns the commands to propose at this time of the leader's clock, in ms since 1970. */
    public List<Command> due(TablesView tables, long nowMillis) {
        List<Command> due = new ArrayList<>();
        List<DeletedVolume> rows = DeletionRule.page(tables, "", after, MAX_EXAMINED);
        for (DeletedVolume row : rows) {
            if (due.size() == MAX_PURGES) {
                return due;
            }
            if (row.expiresMillis() <= nowMillis) {
                due.add(
                        new Command.PurgeVolume(
                                row.volume(),
                                row.deletedMillis(),
                                "at the end of its undelete period"));
            }
            after = row.key();
        }
        if (rows.size() < MAX_EXAMINED) {
            after = "";
        }
        return due;
    }
}
