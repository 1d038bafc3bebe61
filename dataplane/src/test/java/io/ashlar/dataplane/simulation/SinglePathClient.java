package io.ashlar.dataplane.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A simulated client with one connection and several requests in flight. When the connection is
 * lost, it tries the servers in turn and resends its unanswered changes.
 */
final class SinglePathClient extends Client {

    private final World world;
    private final SeededRandom rng;
    private final List<Attempt> givenUp = new ArrayList<>();
    private Optional<ClientConnection> clientConnection = Optional.empty();
    private boolean attached;
    private boolean left;
    private long connection;
    private int nextServer;

    SinglePathClient(World world, int number, Volume volume, int lanes) {
        super(world, number, volume, lanes);
        this.world = world;
        this.rng = rng();
        this.nextServer = number;
    }

    @Override
    Optional<ClientConnection> clientConnection() {
        return attached ? clientConnection : Optional.empty();
    }

    @Override
    void connect() {
        clientConnection.ifPresent(ClientConnection::close);
        clientConnection = Optional.empty();
        long asked = ++connection;
        if (left) {
            return;
        }
        Server target = world.servers().get(nextServer++ % world.servers().size());
        world.eventQueue().after(world.clientDelay(), () -> call(target, asked));
        world.eventQueue()
                .after(
                        rng.between(Nanos.millis(1500), Nanos.millis(4000)),
                        () -> connectAgain(asked));
    }

    private void call(Server target, long asked) {
        Optional<ServerProcess> process = target.process();
        if (asked != connection) {
            return;
        }
        if (process.isEmpty()) {
            refused(asked);
            return;
        }
        ClientConnection called =
                new ClientConnection(this, asked, process.get().frontEnd(), volume());
        clientConnection = Optional.of(called);
        process.get()
                .run(() ->
                        called.begin(() ->
                                world.eventQueue()
                                        .after(
                                                world.clientDelay(),
                                                () -> answered(called, target))));
    }

    private void answered(ClientConnection called, Server target) {
        if (!clientConnection.equals(Optional.of(called))) {
            return;
        }
        if (called.open().isEmpty()) {
            refused(called.number());
        } else {
            attached = true;
            world.history().settled(givenUp);
            nextServer = target.number();
            lanes().forEach(Lane::connected);
        }
    }

    private void refused(long asked) {
        world.eventQueue()
                .after(rng.between(Nanos.millis(10), Nanos.millis(200)), () -> connectAgain(asked));
    }

    private void connectAgain(long asked) {
        if (asked == connection && !attached) {
            connect();
        }
    }

    @Override
    void died(ServerProcess ended) {
        clientConnection.filter(v -> v.process() == ended).ifPresent(this::lost);
    }

    @Override
    void lost(ClientConnection ended) {
        world.eventQueue()
                .after(
                        rng.skewed(Nanos.micros(100), Nanos.millis(500)),
                        () -> {
                            if (clientConnection.equals(Optional.of(ended))) {
                                reconnect();
                            }
                        });
    }

    @Override
    void reconnect() {
        if (rng.oneIn(2)) {
            nextServer = rng.below(world.servers().size());
        }
        lanes().forEach(lane -> lane.disconnected(givenUp::add));
        attached = false;
        connect();
    }

    @Override
    void timedOut(ClientConnection on) {
        reconnect();
    }

    @Override
    boolean repeats(Result result) {
        return false;
    }

    /** Disconnects permanently. */
    void leave() {
        left = true;
        reconnect();
    }
}
