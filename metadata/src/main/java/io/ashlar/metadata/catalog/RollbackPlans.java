package io.ashlar.metadata.catalog;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Plans and answers what detects rolled-back mirrors (protocol.md, "Rolled-back servers"). */
final class RollbackPlans {
    /** Mirrors of a page, and of a report of a rollback. */
    static final int MAX_ITEMS = 1000;

    private RollbackPlans() {}

    static Plan recordFlushes(TablesView tables, Command.RecordFlushes c) {
        checkSize(c.flushes(), ExtentFlush.MAX_PER_REPORT);
        List<ExtentFlush> advancing =
                c.flushes().stream()
                        .filter(flush -> RollbackChanges.advanced(tables, flush).isPresent())
                        .toList();
        return advancing.isEmpty()
                ? new Plan.Answered(new Answer.Done())
                : new Plan.Proposed(new Event.FlushesRecorded(advancing));
    }

    /** Only the registered process may report: a refused copy of a server knows nothing current. */
    static Plan reportRollback(TablesView tables, Command.ReportRollback c) {
        checkSize(c.mirrors(), MAX_ITEMS);
        ServerRow server = ServerPlans.process(tables, c.process().server(), c.process().nonce());
        DeviceRow device = ServerPlans.device(tables, server.id(), c.device());
        List<InSyncMirror> members =
                c.mirrors().stream()
                        .filter(mirror ->
                                RollbackChanges.extentOf(tables, device.id(), mirror).isPresent())
                        .toList();
        return members.isEmpty()
                ? new Plan.Answered(new Answer.Done())
                : new Plan.Proposed(new Event.MirrorsRolledBack(device.id(), members));
    }

    private static void checkSize(List<?> items, int max) {
        if (items.size() > max) {
            throw new Refusal(
                    ErrorCode.INVALID,
                    "a report has at most %d entries, not %d".formatted(max, items.size()));
        }
    }

    static Answer list(TablesView tables, Query.ListInSyncMirrors q) {
        DeviceMirror from =
                new DeviceMirror(
                        q.device(), new MirrorId(Math.clamp(q.after(), 0, Long.MAX_VALUE - 1) + 1));
        List<Map.Entry<DeviceMirror, VolumeExtent>> page =
                tables.placed().page(from, DeviceMirror.last(q.device()), MAX_ITEMS);
        List<InSyncMirror> mirrors = new ArrayList<>();
        for (Map.Entry<DeviceMirror, VolumeExtent> placed : page) {
            MirrorId mirror = placed.getKey().mirror();
            ExtentRow row = tables.extents().get(placed.getValue().extent()).orElseThrow();
            if (!row.history().isEmpty() && row.current().contains(mirror)) {
                mirrors.add(
                        new InSyncMirror(mirror, row.volume(), row.setVersion(), row.flushed()));
            }
        }
        return new Answer.InSyncMirrors(
                mirrors, page.size() < MAX_ITEMS ? 0 : page.getLast().getKey().mirror().value());
    }
}
