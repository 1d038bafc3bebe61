package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.volume.HostPath;
import java.util.List;

/**
 * Checks the path states of multipath hosts once the cluster is quiet. Every path has a route, at
 * most one path of a host is optimized, and that is a path on the lease holder if there is one.
 */
final class OnePathIsOptimized implements Checker {

    private static final String NAME = "one path is optimized";

    private final World world;

    OnePathIsOptimized(World world) {
        this.world = world;
    }

    @Override
    public void quiet() {
        for (Client client : world.clients()) {
            if (client instanceof MultipathHost host) {
                check(host);
            }
        }
    }

    private void check(MultipathHost host) {
        List<PathConnection> paths = host.live();
        List<PathConnection> optimized =
                paths.stream().filter(path -> path.state() == HostPath.State.OPTIMIZED).toList();
        boolean wrong =
                optimized.size() > 1
                        || paths.stream().anyMatch(path -> path.state() == HostPath.State.NO_ROUTE)
                        || (paths.stream().anyMatch(this::onHolder)
                                && optimized.stream().noneMatch(this::onHolder));
        if (wrong) {
            throw new Violation(
                    NAME,
                    paths.stream().map(path -> path + " " + path.state()).toList().toString());
        }
    }

    private boolean onHolder(PathConnection path) {
        return world.coordinatorEpochs(path.volume()).stream()
                .anyMatch(epoch -> world.current(epoch) && epoch.process() == path.process());
    }
}
