package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.lease.Leases;
import io.ashlar.dataplane.volume.Reply;
import java.util.Optional;

/**
 * Once faults are over, every server finds a route to every volume. The run's clients would not
 * notice one that does not: they try the next.
 */
final class AnyServerServes {

    private static final String NAME = "any server serves";

    /** Longer than a search may take. */
    private static final long BOUND = Nanos.seconds(10);

    private final World world;
    private int searching;

    AnyServerServes(World world) {
        this.world = world;
    }

    void check() {
        for (Server server : world.servers()) {
            world.volumes().forEach(volume -> search(server, volume));
        }
        Agenda agenda = world.agenda();
        long until = agenda.now() + BOUND;
        while (searching > 0) {
            if (agenda.now() > until) {
                throw new Violation(NAME, searching + " searches have no answer");
            }
            agenda.runUntil(agenda.now() + Nanos.millis(20));
        }
    }

    private void search(Server server, Volume volume) {
        searching++;
        Leases leases = server.life().orElseThrow().frontEnd().leases();
        Reply<Route> reply =
                Reply.of(
                        this::found,
                        (_, why) -> {
                            throw new Violation(NAME, server + ": " + why);
                        });
        leases.guide(leases.host(volume.id()), 0).find(Optional.empty(), reply);
    }

    private void found(Route route) {
        searching--;
        route.volume().detach();
    }
}
