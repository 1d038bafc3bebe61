package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.lease.Leases;
import io.ashlar.dataplane.volume.Reply;
import java.util.Optional;

/**
 * Checks that every server finds a route to every volume once the faults have ended. The simulated
 * clients would not notice a server that fails to, because they try the next one.
 */
final class AnyServerServes {

    private static final String NAME = "any server serves";

    /** Longer than the timeout of a route search. */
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
        EventQueue eventQueue = world.eventQueue();
        long until = eventQueue.now() + BOUND;
        while (searching > 0) {
            if (eventQueue.now() > until) {
                throw new Violation(NAME, searching + " searches have no answer");
            }
            eventQueue.runUntil(eventQueue.now() + Nanos.millis(20));
        }
    }

    private void search(Server server, Volume volume) {
        searching++;
        Leases leases = server.process().orElseThrow().frontEnd().leases();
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
