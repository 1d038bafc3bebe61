package io.ashlar.dataplane.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The simulated network: its partitions, delays and links. */
final class Network {

    private record Route(Server from, Server to) {}

    private final EventQueue eventQueue;
    private final SeededRandom rng;
    private final Set<Route> cut = new HashSet<>();
    private final Map<Long, Link> byId = new HashMap<>();
    private final Set<Connection> live = new LinkedHashSet<>();
    private long slowest = Nanos.millis(2);
    private long nextLink = 1;

    Network(EventQueue eventQueue, SeededRandom rng) {
        this.eventQueue = eventQueue;
        this.rng = rng;
    }

    /** The longest that a message takes from now on. */
    void slowest(long nanos) {
        slowest = nanos;
    }

    long delay(Server from, Server to) {
        return from == to
                ? Nanos.micros(1)
                : rng.skewed(Nanos.micros(50), Math.max(slowest, Nanos.micros(50)));
    }

    boolean isCut(Server from, Server to) {
        return cut.contains(new Route(from, to));
    }

    /** Holds back messages in one direction. A link breaks if that lasts long. */
    void cut(Server from, Server to) {
        if (from == to || !cut.add(new Route(from, to))) {
            return;
        }
        for (Connection cable : live) {
            if (cable.touches(from, to)) {
                eventQueue.after(
                        rng.between(Nanos.millis(200), Nanos.seconds(5)), cable::breakIfCut);
            }
        }
    }

    void mend(Server from, Server to) {
        if (cut.remove(new Route(from, to))) {
            List.copyOf(live).forEach(Connection::release);
        }
    }

    void mendAll() {
        cut.clear();
        List.copyOf(live).forEach(Connection::release);
    }

    /** Connects two processes. */
    Connection cable(
            ServerProcess near, Connection.End nearEnd, ServerProcess far, Connection.End farEnd) {
        Connection cable = new Connection(near, nearEnd, far, farEnd, this, eventQueue, rng);
        live.add(cable);
        return cable;
    }

    Link link(Link.Owner owner, ServerProcess mirrors) {
        Link link = new Link(nextLink++, owner, mirrors, this);
        byId.put(link.id(), link);
        return link;
    }

    Optional<Link> link(long id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Whether a process can connect to a server now. */
    boolean reaches(ServerProcess from, Server to) {
        return to.process().filter(process -> !process.frozen()).isPresent()
                && !isCut(from.server(), to)
                && !isCut(to, from.server());
    }

    void gone(Connection cable) {
        live.remove(cable);
    }

    void gone(Link link) {
        byId.remove(link.id());
    }

    /** A process or its machine has died. Its peers notice after a delay. */
    void died(ServerProcess process, boolean silently) {
        for (Connection cable : List.copyOf(live)) {
            if (cable.far() == process) {
                cable.farDied(silently);
            }
        }
    }

    List<Connection> live() {
        return new ArrayList<>(live);
    }
}
