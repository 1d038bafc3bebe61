package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.IdleRule;
import io.ashlar.metadata.catalog.rules.RecoveryRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.RollbackRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.UnlistedMirror;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.stream.Stream;

/**
 * Validates the commands with which servers help to detect rollbacks and to recover from them, and
 * turns them into log events. A coordinator reports up to which write each of its extents is
 * flushed, and which are idle. A server reports that its mirrors were restored to an older state,
 * or that it still has a former mirror (protocol.md, "Rolled-back servers").
 */
final class RollbackPlans {
    private RollbackPlans() {}

    static Plan recordFlushes(TablesView tables, Command.RecordFlushes c) {
        checkSize(c.flushes(), ExtentFlush.MAX_PER_REPORT);
        List<ExtentFlush> advancing =
                c.flushes().stream()
                        .filter(flush -> RollbackRule.advanced(tables, flush).isPresent())
                        .toList();
        return advancing.isEmpty()
                ? Plan.DONE
                : new Plan.Proposed(new Event.FlushesRecorded(advancing));
    }

    /**
     * Plans a rollback report. Only the server's registered process may send one, because a
     * duplicate process whose registration was refused has outdated data.
     */
    static Plan reportRollback(TablesView tables, Command.ReportRollback c) {
        checkSize(c.mirrors(), RollbackRule.MAX_ITEMS);
        ServerRow server = ServerPlans.process(tables, c.process().server(), c.process().nonce());
        DeviceRow device = ServerPlans.device(tables, server.id(), c.device());
        List<InSyncMirror> members =
                c.mirrors().stream()
                        .filter(mirror ->
                                RollbackRule.extentOf(tables, device.id(), mirror).isPresent())
                        .toList();
        return members.isEmpty()
                ? Plan.DONE
                : new Plan.Proposed(new Event.MirrorsRolledBack(device.id(), members));
    }

    /**
     * Lists a former mirror again, as out of sync and retiring, so that an override can promote it.
     * The repair planner removes it once it is no longer needed.
     */
    static Plan relist(TablesView tables, Command.RelistMirror c) {
        UnlistedMirror found = c.mirror();
        ServerRow server = ServerPlans.process(tables, c.process().server(), c.process().nonce());
        DeviceRow device = ServerPlans.device(tables, server.id(), found.device());
        ExtentRow extent =
                RecoveryRule.extentOf(tables, found)
                        .orElseThrow(() -> Refusal.notFound("no extent with id " + found.extent()));
        if (extent.mirrors().contains(found.mirror())) {
            return Plan.DONE;
        }
        if (!tables.cluster().knownMirrors().has(found.mirror().value())
                || tables.locations().get(found.mirror()).isPresent()) {
            throw Refusal.invalid(
                    "mirror %s is not a former mirror of extent %s"
                            .formatted(found.mirror(), extent.id()));
        }
        if (!Availability.online(tables, extent).isEmpty()) {
            throw Refusal.conflict(
                    "extent %s has a reachable in-sync mirror".formatted(extent.id()));
        }
        return new Plan.Proposed(
                new Event.MirrorsPlanned(
                        extent.id(),
                        extent.planVersion(),
                        with(extent.mirrors(), found.mirror()),
                        with(extent.retiring(), found.mirror()),
                        tables.cluster().next(),
                        List.of(
                                new LocationRow(
                                        found.mirror(), extent.id(), server.id(), device.id()))));
    }

    private static List<MirrorId> with(List<MirrorId> mirrors, MirrorId another) {
        return Stream.concat(mirrors.stream(), Stream.of(another)).toList();
    }

    private static void checkSize(List<?> items, int max) {
        if (items.size() > max) {
            throw Refusal.invalid(
                    "a report has at most %s entries, not %s".formatted(max, items.size()));
        }
    }

    /** See {@link IdleRule}. */
    static Plan recordIdle(TablesView tables, Command.RecordIdleExtents c) {
        checkSize(c.extents(), ExtentFlush.MAX_PER_REPORT);
        ServerPlans.process(tables, c.process().server(), c.process().nonce());
        List<ExtentFlush> advancing =
                c.extents().stream().filter(report -> IdleRule.advances(tables, report)).toList();
        return advancing.isEmpty() && IdleRule.isReporter(tables, c.process())
                ? Plan.DONE
                : new Plan.Proposed(new Event.IdleExtentsRecorded(c.process(), advancing));
    }
}
