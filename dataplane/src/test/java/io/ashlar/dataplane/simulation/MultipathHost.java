package io.ashlar.dataplane.simulation;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.HostPath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A simulated host that is connected to several servers at once, like Linux with NVMe multipath.
 * When it abandons a path, it repeats that path's requests at once on another one. The server may
 * not learn of that for seconds, and may still receive the old requests.
 */
final class MultipathHost extends Client {

    /** Smaller seeds have no such hosts, so that the stored ones keep their runs. */
    static final long FIRST_SEED = 1000;

    /** The paths that the host has not abandoned, including those that are connecting. */
    private final List<PathConnection> paths = new ArrayList<>();

    /** Whether it uses its oldest path during faults, even if that path has to forward. */
    private final boolean ignoresStates = rng().oneIn(3);

    private long connections;

    MultipathHost(World world, int number, Volume volume, int lanes) {
        super(world, number, volume, lanes);
    }

    /** In two of five runs, every client but the second is a multipath host. */
    static boolean isHost(long seed, int client) {
        return seed >= FIRST_SEED && (seed % 5 == 2 || seed % 5 == 3) && client != 1;
    }

    @Override
    void connect() {
        List<Server> servers = world().servers();
        for (int i = 0; i < Math.min(3, servers.size()); i++) {
            connectLater(servers.get((number() + i) % servers.size()));
        }
        if (rng().oneIn(3)) {
            connectLater(rng().pick(servers)); // perhaps a second path to one server
        }
        stallLater();
    }

    private void connectLater(Server target) {
        after(rng().skewed(Nanos.millis(1), Nanos.seconds(1)), () -> connect(target));
    }

    private void connect(Server target) {
        if (target.process().isEmpty()) {
            connectLater(target);
            return;
        }
        ServerProcess process = target.process().get();
        PathConnection path = new PathConnection(this, ++connections, process.frontEnd());
        paths.add(path);
        process.run(() -> path.begin(() -> after(world().clientDelay(), () -> answered(path))));
        after(
                rng().between(Nanos.millis(1500), Nanos.seconds(4)),
                () -> {
                    if (!path.live()) {
                        abandon(path);
                    }
                });
    }

    private void answered(PathConnection path) {
        if (path.open().isEmpty()) {
            abandon(path);
        } else if (paths.contains(path)) {
            path.connected();
            lanes().forEach(Lane::connected);
        }
    }

    /**
     * While faults last, the path in use stalls now and then, and the host often gives up on it.
     */
    private void stallLater() {
        long pause = rng().between(Nanos.millis(200), Nanos.seconds(2));
        if (faultsLast(pause)) {
            after(
                    pause,
                    () -> {
                        choose().ifPresent(this::stall);
                        stallLater();
                    });
        }
    }

    private void stall(PathConnection path) {
        long time = rng().between(Nanos.millis(50), Nanos.millis(2500));
        world().trace().add(toString(), "stalls " + path + " for " + Nanos.text(time));
        if (rng().oneIn(2)) {
            path.stall(time);
        } else {
            stallLinksOf(path.process(), time);
        }
        if (!rng().oneIn(4)) {
            after(rng().between(0, Math.min(time, Nanos.millis(600))), () -> abandon(path));
        }
    }

    /** Delays the requests that a server has already accepted, on their way to the lease holder. */
    private void stallLinksOf(ServerProcess process, long time) {
        for (Connection link : world().network().live()) {
            if (!link.local() && link.near() == process) {
                link.hesitate(time);
            }
        }
    }

    private boolean faultsLast(long ahead) {
        return world().eventQueue().now() + ahead < world().setup().faultsFor();
    }

    @Override
    Optional<ClientConnection> clientConnection() {
        return choose().map(path -> path);
    }

    /** Picks any of the paths in the best state. During faults, it sometimes ignores the states. */
    private Optional<PathConnection> choose() {
        List<PathConnection> usable = live();
        if (usable.isEmpty()) {
            return Optional.empty();
        }
        if (ignoresStates && faultsLast(0)) {
            return Optional.of(usable.getFirst());
        }
        if (!faultsLast(0) || !rng().oneIn(20)) {
            HostPath.State best =
                    usable.stream()
                            .map(PathConnection::state)
                            .min(Comparator.naturalOrder())
                            .orElseThrow();
            usable = usable.stream().filter(path -> path.state() == best).toList();
        }
        return Optional.of(rng().pick(usable));
    }

    /** The paths on which the host may send requests. */
    List<PathConnection> live() {
        return paths.stream().filter(PathConnection::live).toList();
    }

    private void abandon(PathConnection path) {
        if (paths.remove(path)) {
            world().trace().add(toString(), "abandons " + path);
            path.abandon(faultsLast(0) && !rng().oneIn(4));
            lanes().forEach(lane -> lane.failOver(path));
            connectLater(path.process().server());
        }
    }

    @Override
    void reconnect() {
        choose().ifPresent(this::abandon);
    }

    @Override
    void timedOut(ClientConnection on) {
        abandon((PathConnection) on);
    }

    @Override
    void lost(ClientConnection ended) {
        after(rng().skewed(Nanos.micros(100), Nanos.millis(500)), () -> timedOut(ended));
    }

    @Override
    void died(ServerProcess ended) {
        paths.stream().filter(path -> path.process() == ended).forEach(this::lost);
    }

    /** These codes become path errors. */
    @Override
    boolean repeats(Result result) {
        return result instanceof Result.Failed(ErrorCode code, String _)
                && (code == ErrorCode.FENCED || code == ErrorCode.UNAVAILABLE);
    }

    private void after(long delay, Runnable action) {
        world().eventQueue().after(delay, action);
    }
}
