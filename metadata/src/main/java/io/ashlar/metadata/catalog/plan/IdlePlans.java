package io.ashlar.metadata.catalog.plan;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.IdleRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/** Plans the reports of idle extents; see {@link IdleRule}. */
final class IdlePlans {
    private IdlePlans() {}

    static Plan record(TablesView tables, Command.RecordIdleExtents c) {
        RollbackPlans.checkSize(c.extents(), ExtentFlush.MAX_PER_REPORT);
        ServerPlans.process(tables, c.process().server(), c.process().nonce());
        List<ExtentFlush> advancing =
                c.extents().stream().filter(report -> IdleRule.advances(tables, report)).toList();
        return advancing.isEmpty() && IdleRule.isReporter(tables, c.process())
                ? Plan.DONE
                : new Plan.Proposed(new Event.IdleExtentsRecorded(c.process(), advancing));
    }
}
