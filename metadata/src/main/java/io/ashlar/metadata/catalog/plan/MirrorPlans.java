package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.balance.MoveRequests;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns the commands that add, remove and move mirrors, drain devices and switch the balancer into
 * log events.
 */
final class MirrorPlans {
    private MirrorPlans() {}

    static Plan plan(TablesView tables, Command.PlanMirrors c) {
        ExtentRow row =
                tables.extents()
                        .get(c.extent())
                        .filter(r -> r.planVersion() == c.planVersion())
                        .orElseThrow(() ->
                                Refusal.conflict(
                                        "extent " + c.extent() + " was replanned concurrently"));
        if (!row.mirrors().containsAll(c.mirrors())
                || !c.mirrors().containsAll(row.inSync())
                || !c.mirrors().containsAll(c.retiring())) {
            throw Refusal.conflict(c + " does not fit " + row);
        }
        Counters next = tables.cluster().next();
        List<MirrorId> mirrors = new ArrayList<>(c.mirrors());
        List<LocationRow> added = new ArrayList<>();
        c.addOn()
                .ifPresent(id -> {
                    DeviceRow device =
                            tables.devices()
                                    .get(id)
                                    .orElseThrow(() -> Refusal.notFound("no device " + id));
                    MirrorId mirror = new MirrorId(next.nextMirror());
                    mirrors.add(mirror);
                    added.add(new LocationRow(mirror, row.id(), device.server(), id));
                });
        return new Proposed(
                new Event.MirrorsPlanned(
                        c.extent(), c.planVersion(), mirrors, c.retiring(), next, added));
    }

    static Plan move(TablesView tables, LeaderView leader, Command.MoveMirrors c) {
        return MoveRequests.start(tables, leader, c).<Plan>map(Proposed::new).orElse(Plan.DONE);
    }

    static Plan drain(TablesView tables, LeaderView leader, Command.DrainDevice c) {
        if (ServerPlans.device(tables, c.server(), c.device()).draining() == c.draining()) {
            return Plan.DONE;
        }
        if (c.draining()) {
            MoveRequests.checkDrain(tables, leader, c.device());
        }
        return new Proposed(new Event.DeviceDraining(c.device(), c.draining()));
    }

    static Plan switchBalancer(TablesView tables, Command.SwitchBalancer c) {
        return tables.cluster().balancerEnabled() == c.enabled() && !tables.cluster().rebuilt()
                ? Plan.DONE
                : new Proposed(new Event.BalancerSwitched(c.enabled()));
    }
}
