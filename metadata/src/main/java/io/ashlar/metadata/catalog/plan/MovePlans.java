package io.ashlar.metadata.catalog.plan;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.balance.MoveRequests;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.table.TablesView;

/** Turns the commands that move mirrors, drain devices and switch the balancer into log events. */
final class MovePlans {
    private MovePlans() {}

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
