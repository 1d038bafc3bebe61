package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Handovers;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.model.ServerState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * An operator who reboots servers in maintenance mode, with every sixth seed: at random while
 * faults are injected, and once more after the cluster has recovered. It checks the metadata
 * group's decisions against its own record of which servers are in maintenance mode.
 */
final class MaintenanceOperator {
    private static final String SPARE = "maintenance keeps a spare copy";
    private static final String NO_COPY = "maintenance copies nothing";
    private static final String SERVED = "maintenance keeps volumes served";
    private static final long POLL = Nanos.millis(250);

    /** The longest time for handovers, and for clients to reconnect after their server stops. */
    private static final long BOUND = Nanos.seconds(12);

    private final World world;
    private final EventQueue eventQueue;
    private final SeededRandom rng;
    private final boolean active;
    private final Handovers handovers = new Handovers();

    /** The servers in maintenance mode, each with the time at which the mode expires. */
    private final Map<Server, Long> windows = new LinkedHashMap<>();

    private boolean faultsOver;

    MaintenanceOperator(World world) {
        this.world = world;
        this.eventQueue = world.eventQueue();
        // A separate source, so that runs without an operator keep their history.
        this.rng = new SeededRandom(~world.seed());
        this.active = Math.floorMod(world.seed(), 6) == 5;
    }

    void begin() {
        if (active) {
            eventQueue.after(rng.between(0, Nanos.seconds(2)), this::act);
            eventQueue.after(POLL, this::orderHandovers);
        }
    }

    private void act() {
        if (faultsOver) {
            return;
        }
        Server server = rng.pick(world.servers());
        if (!world.metadata().isDown()) {
            if (inMaintenance(server) && rng.oneIn(2)) {
                exit(server);
            } else if (enter(server, Duration.ofSeconds(rng.between(1, 6)))) {
                long stop = rng.between(0, Nanos.seconds(1));
                duringFaults(stop, server::shutDown);
                duringFaults(stop + rng.skewed(Nanos.millis(20), Nanos.seconds(5)), server::start);
            }
        }
        eventQueue.after(rng.between(Nanos.millis(10), Nanos.seconds(2)), this::act);
    }

    private void duringFaults(long delay, Runnable action) {
        eventQueue.after(
                delay,
                () -> {
                    if (!faultsOver) {
                        action.run();
                    }
                });
    }

    /** Ends maintenance mode on all servers, as the faults end. */
    void relent() {
        faultsOver = true;
        if (active) {
            world.servers().forEach(this::exit);
        }
    }

    private boolean inMaintenance(Server server) {
        return windows.getOrDefault(server, 0L) > eventQueue.now();
    }

    private boolean enter(Server server, Duration duration) {
        boolean renews =
                world.metadata().tables().servers().get(server.id()).orElseThrow().inMaintenance();
        if (!(world.metadata()
                        .own(
                                new Command.EnterMaintenance(
                                        server.id(), duration, Check.ALLOW_NO_SPARE))
                instanceof Answer.Done)) {
            return false;
        }
        // The group's clock counts whole milliseconds.
        windows.put(server, eventQueue.now() + duration.toNanos() - Nanos.millis(1));
        if (!renews) {
            checkSpareCopies(server);
        }
        return true;
    }

    private void exit(Server server) {
        world.metadata().own(new Command.ExitMaintenance(server.id()));
        windows.remove(server);
    }

    private void checkSpareCopies(Server entered) {
        Setup setup = world.setup();
        int required = setup.minCopies() > 1 ? setup.minCopies() : Math.min(2, setup.mirrors() - 1);
        for (ExtentRow row : world.rows()) {
            boolean here =
                    row.mirrors().stream()
                            .anyMatch(mirror -> world.serverOf(mirror).equals(entered));
            long copies =
                    row.inSync().stream()
                            .filter(mirror -> !inMaintenance(world.serverOf(mirror)))
                            .count();
            if (here && copies < required) {
                throw new Violation(SPARE, entered + " entered maintenance mode with " + row);
            }
        }
    }

    /** Passes on the handovers that the leader puts into its answers to heartbeats. */
    private void orderHandovers() {
        for (CoordinatorEpoch holder : world.coordinatorEpochs()) {
            if (!inMaintenance(holder.server())
                    || holder.server().cutFromMetadata()
                    || world.metadata().isDown()) {
                continue;
            }
            for (Answer.Handover order :
                    handovers.of(
                            world.metadata().tables(),
                            LeaderView.NOTHING,
                            holder.server().id(),
                            eventQueue.now())) {
                if (order.volume().equals(holder.volume().id())) {
                    holder.process().run(() -> holder.host().handOver(order.epoch(), order.to()));
                }
            }
        }
        eventQueue.after(POLL, this::orderHandovers);
    }

    /**
     * Reboots a server of a healthy cluster, and keeps it down for longer than the delay before
     * repair.
     *
     * @param served whether all clients are attached and get answers
     * @param recover waits until all mirrors are in sync
     */
    void reboot(BooleanSupplier served, Runnable recover) {
        if (!active || world.setup().mirrors() == world.setup().minCopies()) {
            return;
        }
        Server server = rng.pick(world.servers());
        if (!enter(server, Duration.ofHours(1))) {
            throw new Violation(
                    SERVED, server + " of a healthy cluster was refused: " + world.rows());
        }
        List<List<MirrorId>> before = mirrors();
        await("it still holds leases", () -> status(server).leases().isEmpty());
        // Clients that attach now may choose this server, which must not take the lease back.
        world.clients().forEach(Client::reconnect);
        eventQueue.runUntil(eventQueue.now() + POLL);
        await(
                "clients are not served before the reboot",
                () -> served.getAsBoolean() && status(server).leases().isEmpty());
        server.shutDown();
        eventQueue.runUntil(
                eventQueue.now()
                        + MetadataGroup.SESSION.toNanos()
                        + world.setup().repairAfter().toNanos()
                        + Nanos.seconds(1));
        await("clients are not served during the reboot", served);
        server.start();
        await("it does not return", () -> status(server).server().state() == ServerState.ALIVE);
        if (!mirrors().equals(before)) {
            throw new Violation(NO_COPY, before + " became " + world.rows());
        }
        exit(server);
        recover.run();
    }

    private List<List<MirrorId>> mirrors() {
        return world.rows().stream().map(ExtentRow::mirrors).toList();
    }

    private Answer.MaintenanceStatus status(Server server) {
        return (Answer.MaintenanceStatus)
                world.metadata().catalog().ask(new Query.ShowMaintenance(server.id()));
    }

    private void await(String failure, BooleanSupplier done) {
        long bound = eventQueue.now() + BOUND;
        while (!done.getAsBoolean()) {
            if (eventQueue.now() > bound) {
                throw new Violation(SERVED, failure + ": " + world.rows());
            }
            eventQueue.runUntil(eventQueue.now() + POLL);
        }
    }
}
