package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.RollbackRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/**
 * Validates the two commands with which servers help to detect rollbacks, and turns them into log
 * events. With the first, a coordinator reports up to which write each of its extents is flushed.
 * With the second, a server reports that its mirrors were restored to an older state (protocol.md,
 * "Rolled-back servers").
 */
final class RollbackPlans {

    private RollbackPlans() {}

    static Decision recordFlushes(TablesView tables, Command.RecordFlushes c) {
        checkSize(c.flushes(), ExtentFlush.MAX_PER_REPORT);
        List<ExtentFlush> advancing =
                c.flushes().stream()
                        .filter(flush -> RollbackRule.advanced(tables, flush).isPresent())
                        .toList();
        return advancing.isEmpty()
                ? new Decision.Answered(new Answer.Done())
                : new Decision.Proposed(new Event.FlushesRecorded(advancing));
    }

    /**
     * Plans a rollback report. Only the server's registered process may send one, because a
     * duplicate process whose registration was refused has outdated data.
     */
    static Decision reportRollback(TablesView tables, Command.ReportRollback c) {
        checkSize(c.mirrors(), RollbackRule.MAX_ITEMS);
        ServerRow server = ServerPlans.process(tables, c.process().server(), c.process().nonce());
        DeviceRow device = ServerPlans.device(tables, server.id(), c.device());
        List<InSyncMirror> members =
                c.mirrors().stream()
                        .filter(mirror ->
                                RollbackRule.extentOf(tables, device.id(), mirror).isPresent())
                        .toList();
        return members.isEmpty()
                ? new Decision.Answered(new Answer.Done())
                : new Decision.Proposed(new Event.MirrorsRolledBack(device.id(), members));
    }

    private static void checkSize(List<?> items, int max) {
        if (items.size() > max) {
            throw new Refusal(
                    ErrorCode.INVALID,
                    "a report has at most %d entries, not %d".formatted(max, items.size()));
        }
    }
}
