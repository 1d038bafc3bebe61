package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.metadata.model.Avoided;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Gives one server after another a faulty network or a slow machine, in one run in 13, and tells
 * the processes what to avoid. That advice is late, and often wrong. It has its own random source,
 * so it does not affect other runs.
 *
 * <p>It also checks that an isolated coordinator does not remove two healthy servers.
 */
final class ImpairedServers implements Checker {

    /** Lower seeds are left out, so that the stored seeds keep their runs. */
    static final long FIRST_SEED = 4000;

    private static final long SALT = 0x494d5041L;

    /** By then, the read leases from before the isolation have expired. */
    private static final long ISOLATED_AFTER = Nanos.millis(1200);

    private static final Set<String> LOST_CONTACT =
            Set.of("its server cannot be reached", "it does not answer");

    private record Isolation(Server server, long since, Map<List<Object>, Set<Server>> removed) {}

    private final World world;
    private final SeededRandom rng;

    /** The servers that each process was last told are healthy. */
    private final Map<Server, Set<ServerId>> toldHealthy = new HashMap<>();

    /** A coordinator that has given a volume up trusts its link in the next epoch. */
    private final Set<Server> resigned = new HashSet<>();

    private Avoided avoided = Avoided.NONE;
    private Optional<Isolation> isolation = Optional.empty();
    private boolean over;

    ImpairedServers(World world) {
        this.world = world;
        this.rng = new SeededRandom(world.seed() ^ SALT);
    }

    static boolean happenIn(long seed) {
        return seed >= FIRST_SEED && seed % 13 == 4;
    }

    void begin() {
        if (happenIn(world.seed())) {
            world.eventQueue()
                    .after(rng.between(Nanos.millis(500), Nanos.seconds(2)), this::strike);
            announce();
        }
    }

    /** Clears the advice. The nemesis repairs the network and the disks. */
    void relent() {
        over = true;
        isolation = Optional.empty();
        avoided = Avoided.NONE;
    }

    private void strike() {
        if (over) {
            return;
        }
        Server server = rng.pick(world.servers());
        long length = rng.between(Nanos.millis(500), Nanos.seconds(9));
        boolean slow = rng.oneIn(3);
        world.trace().add("impaired", server + (slow ? " is slow" : " loses its links"));
        if (slow) {
            server.device().slowness(rng.between(10, 60));
        } else {
            flap(
                    server,
                    world.eventQueue().now() + length,
                    rng.oneIn(2) ? length : rng.between(Nanos.millis(200), Nanos.seconds(2)));
        }
        Server blamed = rng.oneIn(4) ? rng.pick(world.servers()) : server;
        avoided =
                new Avoided(
                        rng.oneIn(4) ? Set.of() : Set.of(blamed.id()),
                        rng.oneIn(4)
                                ? Set.of(rng.pick(world.servers()).device().device())
                                : Set.of());
        world.eventQueue()
                .after(
                        length + Nanos.millis(1),
                        () -> {
                            if (slow) {
                                server.device().slowness(1);
                            }
                            world.eventQueue()
                                    .after(
                                            rng.between(Nanos.millis(100), Nanos.seconds(2)),
                                            this::strike);
                        });
    }

    /** Cuts the links to the other servers for {@code down} at a time, but not to the leader. */
    private void flap(Server server, long until, long down) {
        long now = world.eventQueue().now();
        if (over || now >= until) {
            return;
        }
        isolation = Optional.of(new Isolation(server, now, new HashMap<>()));
        eachLink(server, world.network()::cut);
        world.eventQueue()
                .after(
                        Math.min(down, until - now),
                        () -> {
                            isolation = Optional.empty();
                            eachLink(server, world.network()::mend);
                            world.eventQueue().after(down, () -> flap(server, until, down));
                        });
    }

    private void eachLink(Server server, BiConsumer<Server, Server> action) {
        for (Server other : world.servers()) {
            if (!other.equals(server)) {
                action.accept(server, other);
                action.accept(other, server);
            }
        }
    }

    private void announce() {
        Server server = rng.pick(world.servers());
        Set<ServerId> alive =
                world.metadata().catalog().tables().servers().rows().stream()
                        .filter(row -> row.state() == ServerState.ALIVE)
                        .map(ServerRow::id)
                        .collect(Collectors.toSet());
        server.process()
                .ifPresent(process -> {
                    process.frontEnd()
                            .liveness()
                            .judged(
                                    world.injector().avoided(avoided),
                                    world.injector().alive(alive));
                    Set<ServerId> healthy = new HashSet<>(alive);
                    healthy.removeAll(avoided.servers());
                    toldHealthy.put(server, healthy);
                });
        world.eventQueue().after(rng.between(Nanos.millis(10), Nanos.millis(100)), this::announce);
    }

    @Override
    public void resigned(CoordinatorEpoch coordinatorEpoch) {
        resigned.add(coordinatorEpoch.server());
    }

    @Override
    public void noted(CoordinatorEpoch coordinatorEpoch, Note note) {
        if (!(note instanceof Note.RemovalProposed removal)
                || !LOST_CONTACT.contains(removal.why())) {
            return;
        }
        Server coordinator = coordinatorEpoch.server();
        List<Server> others =
                world.row(removal.extent()).inSync().stream()
                        .map(world::serverOf)
                        .filter(server -> !server.equals(coordinator))
                        .distinct()
                        .toList();
        isolation
                .filter(current ->
                        current.server.equals(coordinator) && !resigned.contains(coordinator))
                .filter(current ->
                        world.eventQueue().now() - current.since >= ISOLATED_AFTER
                                && world.current(coordinatorEpoch))
                .filter(_ ->
                        others.stream()
                                .allMatch(other ->
                                        world.network().isCut(other, coordinator)
                                                && toldHealthy
                                                        .getOrDefault(coordinator, Set.of())
                                                        .contains(other.id())))
                .ifPresent(current -> {
                    Set<Server> removed =
                            current.removed.computeIfAbsent(
                                    List.of(coordinatorEpoch, removal.extent()),
                                    _ -> new HashSet<>());
                    removed.add(world.serverOf(removal.mirror()));
                    if (removed.size() > 1) {
                        throw new Violation(
                                "own link",
                                coordinator
                                        + " is isolated, and removes the healthy servers "
                                        + removed);
                    }
                });
    }
}
