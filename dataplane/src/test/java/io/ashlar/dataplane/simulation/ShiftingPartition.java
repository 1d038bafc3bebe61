package io.ashlar.dataplane.simulation;

import java.util.HashSet;
import java.util.Set;

/**
 * Partitions the network for longer than a metadata session, and then moves the boundary. A server
 * that served one coordinator suddenly reaches only the other, perhaps after a restart. Read leases
 * and epochs exist for this case, and independent random faults seldom produce it.
 */
final class ShiftingPartition {

    private final World world;
    private final Nemesis nemesis;
    private final SeededRandom rng;
    private Set<Server> cutOff = Set.of();
    private boolean inFlight;

    ShiftingPartition(World world, Nemesis nemesis, SeededRandom rng) {
        this.world = world;
        this.nemesis = nemesis;
        this.rng = rng;
    }

    /** Cuts {@code coordinator} off, alone or with others, from the rest and the metadata group. */
    void shift(Server coordinator) {
        if (inFlight) {
            return;
        }
        inFlight = true;
        split(rng.oneIn(2) ? withItsMirrors(coordinator) : draw(coordinator), false);
        long first = rng.between(Nanos.millis(2600), Nanos.seconds(6));
        long second = first + rng.between(Nanos.millis(200), Nanos.seconds(3));
        long end = second + rng.between(Nanos.millis(200), Nanos.seconds(2));
        // By now another server can acquire the lease, if a client makes it try.
        nemesis.later(
                rng.between(Nanos.millis(2600), first + Nanos.millis(500)),
                () -> rng.pick(world.clients()).reconnect());
        nemesis.later(first, () -> split(draw(coordinator), rng.oneIn(2)));
        nemesis.later(second, () -> split(draw(coordinator), rng.oneIn(2)));
        nemesis.later(
                end,
                () -> {
                    split(Set.of(), false);
                    inFlight = false;
                });
    }

    /** The coordinator then keeps serving while the new lease holder reaches no mirror (H4). */
    private Set<Server> withItsMirrors(Server coordinator) {
        Set<Server> side = new HashSet<>(Set.of(coordinator));
        world.coordinatorEpochs().stream()
                .filter(coordinatorEpoch -> coordinatorEpoch.server() == coordinator)
                .limit(1)
                .flatMap(coordinatorEpoch -> coordinatorEpoch.volume().extents().stream())
                .flatMap(extent -> world.row(extent).inSync().stream())
                .forEach(mirror -> side.add(world.serverOf(mirror)));
        return side;
    }

    private Set<Server> draw(Server coordinator) {
        Set<Server> side = new HashSet<>(Set.of(coordinator));
        for (Server server : world.servers()) {
            if (rng.oneIn(2)) {
                side.add(server);
            }
        }
        return side;
    }

    private void split(Set<Server> side, boolean bounce) {
        for (Server one : world.servers()) {
            one.cutFromMetadata(side.contains(one));
            for (Server other : world.servers()) {
                if (side.contains(one) == side.contains(other)) {
                    world.network().mend(one, other);
                } else {
                    world.network().cut(one, other);
                }
            }
            if (bounce && side.contains(one) != cutOff.contains(one)) {
                nemesis.bounce(one);
            }
        }
        cutOff = side;
    }
}
