package io.ashlar.dataplane.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A simulated client of one volume, with several requests in flight. */
abstract sealed class Client permits SinglePathClient, MultipathHost {

    private final World world;
    private final int number;
    private final Volume volume;
    private final SeededRandom rng;
    private final List<Lane> lanes = new ArrayList<>();
    private boolean stopped;

    Client(World world, int number, Volume volume, int lanes) {
        this.world = world;
        this.number = number;
        this.volume = volume;
        this.rng = world.rng().split();
        for (int i = 0; i < lanes; i++) {
            this.lanes.add(new Lane(this, rng.split()));
        }
    }

    /** Starts the client. */
    abstract void connect();

    /** The connection for the next request, if the client is attached. */
    abstract Optional<ClientConnection> clientConnection();

    /** Drops the connection that is in use, and opens another. */
    abstract void reconnect();

    /** A request on this connection has had no reply for too long. */
    abstract void timedOut(ClientConnection on);

    /** The server has closed the connection. The client notices after a delay. */
    abstract void lost(ClientConnection ended);

    /** A server process has ended. The client notices after a delay. */
    abstract void died(ServerProcess ended);

    /** Whether the client repeats a request with this result, instead of completing it. */
    abstract boolean repeats(Result result);

    final World world() {
        return world;
    }

    final int number() {
        return number;
    }

    final Volume volume() {
        return volume;
    }

    final SeededRandom rng() {
        return rng;
    }

    final List<Lane> lanes() {
        return lanes;
    }

    final boolean stopped() {
        return stopped;
    }

    /** Completes the requests in flight and starts no new ones. */
    final void stop() {
        stopped = true;
    }

    final boolean idle() {
        return lanes.stream().allMatch(Lane::idle);
    }

    @Override
    public final String toString() {
        return "c" + number;
    }
}
