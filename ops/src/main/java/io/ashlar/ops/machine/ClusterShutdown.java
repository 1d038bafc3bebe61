package io.ashlar.ops.machine;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.machine.ClusterUnits.Instance;
import io.ashlar.ops.report.ClientReport;
import io.ashlar.ops.systemd.Unit;
import io.ashlar.ops.systemd.UnitState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Stops all daemons in order, or starts them again. A machine that fails does not keep the others
 * from stopping or starting: its error is thrown at the end. An instance runs one operation.
 */
public final class ClusterShutdown {
    private final ClusterUnits units;
    private final List<String> failures;

    public ClusterShutdown(ClusterUnits units) {
        this.units = units;
        this.failures = new ArrayList<>(units.unreachable());
    }

    /**
     * Throws if a volume has a coordinator, or a server would keep running. If no server runs, it
     * needs no metadata group.
     */
    public void requireIdle(ClusterAccess cluster) {
        if (units.select(Unit.SERVER, UnitState::serving).isEmpty()) {
            return;
        }
        List<ServerId> alive =
                cluster.listServers().servers().stream()
                        .filter(ServerRow::alive)
                        .map(ServerRow::id)
                        .toList();
        alive.forEach(this::requireControlled);
        List<String> used =
                cluster.volumes(false).volumes().stream()
                        .filter(row ->
                                row.lease()
                                        .holder()
                                        .filter(holder -> alive.contains(holder.server()))
                                        .isPresent())
                        .filter(row -> !awaitsOwner(cluster, row))
                        .map(VolumeRow::name)
                        .toList();
        if (!used.isEmpty()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "nothing was stopped, because a client or background work uses %s: stop it first, or add --force"
                            .formatted(ServerMaintenance.names(used)));
        }
    }

    /** A coordinator keeps its lease for a while after the machine of an owner has crashed. */
    private static boolean awaitsOwner(ClusterAccess cluster, VolumeRow volume) {
        return !volume.publications().owned().isEmpty()
                && ClientReport.ask(cluster, List.of(volume.id()))
                        .apply(volume.id())
                        .filter(List::isEmpty)
                        .isPresent();
    }

    /** A machine that does not answer is reported at the end instead. */
    private void requireControlled(ServerId server) {
        if (units.unreachable().isEmpty()
                && units.select(Unit.SERVER, state -> state.enabled() || !state.stopped()).stream()
                        .noneMatch(daemon -> daemon.machine().equals(server.name()))) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "nothing was stopped, because server '%s' does not run as ashlar-server on a machine of the same name: stop it first, or add --force"
                            .formatted(server));
        }
    }

    /**
     * All servers stop at once, so that none takes over another's volumes or starts a repair.
     *
     * @param listening finds the cluster's addresses that accept connections, which reveals daemons
     *     outside systemd
     */
    public void stop(Supplier<List<HostPort>> listening) {
        for (Unit unit : List.of(Unit.values()).reversed()) {
            List<Instance> stopping =
                    attempt(units.select(unit, state -> !state.stopped()), units::beginStop);
            attempt(
                    stopping,
                    daemon -> {
                        if (units.await(daemon, UnitState::stopped).failed()
                                && daemon.initial().serving()) {
                            failures.add(daemon + " did not stop cleanly");
                        }
                    });
        }
        for (HostPort address : listening.get()) {
            failures.add("a daemon still listens at %s: stop it on its machine".formatted(address));
        }
        throwFailures("stopped");
    }

    /** Starts what a boot would start. The daemons wait for each other by themselves. */
    public void start() {
        List<Instance> enabled =
                Stream.of(Unit.values())
                        .flatMap(unit -> units.select(unit, UnitState::enabled).stream())
                        .toList();
        attempt(enabled, units::beginStart)
                .forEach(daemon -> units.await(daemon, UnitState::serving));
        throwFailures("started");
    }

    /** Returns the daemons for which the step has succeeded. */
    private List<Instance> attempt(List<Instance> daemons, Consumer<Instance> step) {
        List<Instance> succeeded = new ArrayList<>();
        for (Instance daemon : daemons) {
            try {
                step.accept(daemon);
                succeeded.add(daemon);
            } catch (StorageException e) {
                failures.add(daemon + ": " + e.getMessage());
            }
        }
        return succeeded;
    }

    private void throwFailures(String done) {
        if (!failures.isEmpty()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    String.join("; ", failures) + "; any other daemons have " + done);
        }
    }
}
