package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Injects faults, each for a limited time. Every run draws a subset of the fault types, because a
 * few types often find bugs that the full mix seldom reaches.
 */
final class Nemesis {

    /** Clock rates stay within the bound that the protocol assumes. */
    private static final long DRIFT_MILLIONTHS = 10_000;

    private static final Set<Fault> LOSE_A_DEVICE =
            EnumSet.of(Fault.DEVICE_REPLACED, Fault.ROLLED_BACK, Fault.DUPLICATED);

    private final World world;
    private final SeededRandom rng;
    private final EventQueue eventQueue;
    private final List<Fault> kinds = new ArrayList<>();
    private final long pace;
    private final ShiftingPartition sides;
    private final TargetedRestart targetedRestart;
    private final OverrideScenario overrideScenario;
    private final MachineImages images;
    private final VersionDamage versionDamage;
    private final SlowDisks slowDisks;
    private boolean over;

    Nemesis(World world) {
        this.world = world;
        this.eventQueue = world.eventQueue();
        this.rng = world.rng().split();
        this.sides = new ShiftingPartition(world, this, rng.split());
        this.targetedRestart = new TargetedRestart(world, this, rng.split());
        this.overrideScenario = new OverrideScenario(world);
        this.images = new MachineImages(world, this, rng.split());
        this.versionDamage = new VersionDamage(world);
        this.slowDisks = new SlowDisks(world);
        boolean few = rng.oneIn(3);
        kinds.addAll(few ? drawFew() : drawMany());
        if (kinds.stream().anyMatch(LOSE_A_DEVICE::contains) && rng.oneIn(2)) {
            kinds.removeAll(LOSE_A_DEVICE);
        } else if (kinds.stream().anyMatch(LOSE_A_DEVICE::contains)) {
            // A lost device together with a power failure of the other mirrors may lose everything,
            // and recovery would then need an override (P6).
            kinds.removeAll(List.of(Fault.POWER_LOSS, Fault.RACK_OUTAGE, Fault.SYNC_FAILS));
        }
        pace = rng.between(Nanos.millis(100), Nanos.millis(few ? 500 : 1200));
    }

    private Set<Fault> drawMany() {
        Set<Fault> drawn = EnumSet.noneOf(Fault.class);
        int density = (int) rng.between(20, 80);
        for (Fault fault : Fault.values()) {
            if (rng.percent(density)) {
                drawn.add(fault);
            }
        }
        return drawn;
    }

    private Set<Fault> drawFew() {
        Set<Fault> drawn = EnumSet.noneOf(Fault.class);
        int count = (int) rng.between(1, 4);
        while (drawn.size() < count) {
            drawn.add(rng.pick(List.of(Fault.values())));
        }
        return drawn;
    }

    void begin() {
        overrideScenario.begin();
        versionDamage.begin();
        slowDisks.begin();
        world.impairedServers().begin();
        if (!kinds.isEmpty()) {
            eventQueue.after(Nanos.millis(500) + rng.between(0, pace), this::strike);
        }
    }

    private void strike() {
        if (over) {
            return;
        }
        Fault fault = rng.pick(kinds);
        Server server = rng.pick(world.servers());
        world.trace().add("nemesis", fault + " near " + server);
        strike(fault, server);
        eventQueue.after(rng.between(Nanos.millis(10), 2 * pace), this::strike);
    }

    private void strike(Fault fault, Server server) {
        ModelDevice device = server.device();
        switch (fault) {
            case CRASH -> {
                server.crash();
                restartLater(server);
            }
            case AMBUSH -> targetedRestart.lie(rng.between(Nanos.seconds(1), Nanos.seconds(5)));
            case POWER_LOSS -> {
                server.losePower();
                restartLater(server);
            }
            case RACK_OUTAGE -> rackOutage();
            case SHUT_DOWN -> {
                server.shutDown();
                restartLater(server);
            }
            case FREEZE -> freeze(rng.oneIn(2) ? server : coordinating(server));
            case CUT_ONE_WAY, CUT_BOTH_WAYS -> cut(server, fault == Fault.CUT_BOTH_WAYS);
            case ISOLATE -> isolate(rng.oneIn(2) ? server : coordinating(server));
            case SHIFTING_SIDES -> sides.shift(coordinating(server));
            case BREAK_LINK -> breakLinks();
            case LINK_OVERTAKEN -> overtakeLinks();
            case METADATA_DOWN -> {
                world.metadata().down(true);
                later(aWhile(Nanos.seconds(4)), () -> world.metadata().down(false));
            }
            case METADATA_LOSSY -> {
                world.metadata().lossPercent(60);
                later(aWhile(Nanos.seconds(5)), () -> world.metadata().lossPercent(1));
            }
            case METADATA_LATE -> changesAreLate();
            case CUT_FROM_METADATA -> {
                server.cutFromMetadata(true);
                later(aWhile(Nanos.seconds(8)), () -> server.cutFromMetadata(false));
            }
            case HAND_OVER -> handOver();
            case CLIENT_RECONNECTS -> clientMoves();
            case DISK_STALLS -> device.stall(eventQueue.now() + aWhile(Nanos.seconds(3)));
            case DISK_SLOW -> {
                device.slowness(rng.between(10, 300));
                later(aWhile(Nanos.seconds(4)), () -> device.slowness(1));
            }
            case DISK_FAILS -> {
                device.fail();
                later(aWhile(Nanos.seconds(4)), () -> bounce(server));
            }
            case SYNC_FAILS -> {
                device.failSyncs();
                later(aWhile(Nanos.seconds(6)), () -> bounce(server));
            }
            case DISK_FULL -> {
                long room = rng.between(0, 12);
                // Without a reserve, the device rejects changes that already have a seq.
                device.room(room, room < 4 ? 0 : ModelDevice.MARGIN);
                later(aWhile(Nanos.seconds(4)), device::roomAgain);
            }
            case DEVICE_REPLACED -> replaceDevice(server);
            case ROLLED_BACK -> images.rollBack(server);
            case DUPLICATED -> images.duplicate(server);
            case DRAIN -> {
                world.metadata().own(new Command.DrainServer(server.id(), true));
                later(
                        aWhile(Nanos.seconds(8)),
                        () -> world.metadata().own(new Command.DrainServer(server.id(), false)));
            }
            case BIT_ROT -> rot();
            case CLOCK_RATE ->
                    server.clock().gain(rng.between(-DRIFT_MILLIONTHS, DRIFT_MILLIONTHS));
            case NETWORK_SLOW -> {
                world.network().slowest(rng.between(Nanos.millis(5), Nanos.millis(700)));
                later(aWhile(Nanos.seconds(4)), () -> world.network().slowest(Nanos.millis(2)));
            }
        }
    }

    /** A server that coordinates, if there is one. */
    private Server coordinating(Server otherwise) {
        List<CoordinatorEpoch> coordinatorEpochs = world.coordinatorEpochs();
        return coordinatorEpochs.isEmpty() ? otherwise : rng.pick(coordinatorEpochs).server();
    }

    /** Schedules an action, which is skipped if the faults have ended by then. */
    void later(long delay, Runnable action) {
        eventQueue.after(
                delay,
                () -> {
                    if (!over) {
                        action.run();
                    }
                });
    }

    private long aWhile(long longest) {
        return rng.skewed(Nanos.millis(20), longest);
    }

    private void restartLater(Server server) {
        later(
                rng.oneIn(4)
                        ? rng.between(Nanos.seconds(1), Nanos.seconds(6))
                        : rng.between(Nanos.millis(20), Nanos.millis(1500)),
                server::start);
    }

    void bounce(Server server) {
        if (server.process().isPresent()) {
            server.crash();
            server.start();
        }
    }

    private void rackOutage() {
        for (Server server : world.servers()) {
            if (!rng.oneIn(6)) {
                later(
                        rng.skewed(0, Nanos.millis(40)),
                        () -> {
                            server.losePower();
                            restartLater(server);
                        });
            }
        }
    }

    /** Freezes a process, often until another server has acquired its lease. */
    private void freeze(Server server) {
        boolean forLong = rng.oneIn(3);
        long time =
                forLong
                        ? rng.between(Nanos.millis(2600), Nanos.seconds(6))
                        : aWhile(Nanos.seconds(6));
        if (forLong) {
            later(rng.between(0, time), () -> rng.pick(world.clients()).reconnect());
        }
        server.process()
                .ifPresent(process -> {
                    process.freeze();
                    later(time, process::thaw);
                });
    }

    private void cut(Server server, boolean bothWays) {
        Server other = rng.pick(world.servers());
        long until = aWhile(Nanos.seconds(6));
        world.network().cut(server, other);
        later(until, () -> world.network().mend(server, other));
        if (bothWays) {
            world.network().cut(other, server);
            later(until, () -> world.network().mend(other, server));
        }
    }

    /**
     * Partitions a server. Over time, its coordinator writes changes that only its own mirror has,
     * while two later epochs follow (H11). When it returns, another server may just have restarted.
     */
    private void isolate(Server server) {
        long until = rng.between(Nanos.millis(20), Nanos.seconds(8));
        boolean fromMetadata = rng.oneIn(2);
        server.cutFromMetadata(fromMetadata);
        for (Server other : world.servers()) {
            world.network().cut(server, other);
            world.network().cut(other, server);
        }
        if (fromMetadata) {
            later(rng.between(until / 2, until), this::handOver);
        }
        later(
                until,
                () -> {
                    if (rng.oneIn(3)) {
                        bounce(rng.pick(world.servers()));
                    }
                    server.cutFromMetadata(false);
                    for (Server other : world.servers()) {
                        world.network().mend(server, other);
                        world.network().mend(other, server);
                    }
                });
    }

    /** Delays proposals until another server may hold the lease. */
    private void changesAreLate() {
        long time = aWhile(Nanos.seconds(4));
        world.metadata().latePercent(40);
        later(time, () -> world.metadata().latePercent(MetadataGroup.LATE_PERCENT));
        later(rng.between(0, time), this::handOver);
    }

    /** Reconnects a client, often over slow links, so that it overtakes its own requests (H17). */
    private void clientMoves() {
        if (rng.oneIn(2)) {
            outrunItsRequests(rng.pick(world.clients()));
            return;
        }
        boolean slow = rng.oneIn(2);
        for (Connection cable : world.network().live()) {
            if (slow && rng.oneIn(2)) {
                cable.hesitate(rng.between(Nanos.millis(20), Nanos.millis(400)));
            }
        }
        later(rng.between(0, Nanos.millis(20)), () -> rng.pick(world.clients()).reconnect());
    }

    /** Stalls only the links of the client's server, so that its next server serves it at once. */
    private void outrunItsRequests(Client client) {
        Optional<ServerProcess> at = client.clientConnection().map(ClientConnection::process);
        for (Connection cable : world.network().live()) {
            if (!cable.local() && at.equals(Optional.of(cable.near()))) {
                cable.hesitate(rng.between(Nanos.millis(300), Nanos.millis(1500)));
            }
        }
        later(rng.between(0, Nanos.millis(150)), client::reconnect);
    }

    private void breakLinks() {
        for (Connection cable : world.network().live()) {
            if (rng.oneIn(3)) {
                cable.breakNow();
            }
        }
    }

    private void overtakeLinks() {
        for (Connection cable : world.network().live()) {
            if (rng.oneIn(2)) {
                cable.breakLate();
            }
        }
    }

    /** Orders the handover twice, because the first order may only open the link. */
    private static void order(CoordinatorEpoch coordinatorEpoch, ServerId to) {
        Runnable order = () -> coordinatorEpoch.host().handOver(coordinatorEpoch.epoch(), to);
        order.run();
        coordinatorEpoch.process().after(Nanos.millis(10), order);
    }

    /** Only a server that reaches the metadata group can be ordered to hand over. */
    private void handOver() {
        List<CoordinatorEpoch> coordinatorEpochs =
                world.coordinatorEpochs().stream()
                        .filter(t -> !t.server().cutFromMetadata())
                        .toList();
        if (!coordinatorEpochs.isEmpty()) {
            CoordinatorEpoch coordinatorEpoch = rng.pick(coordinatorEpochs);
            ServerId to = rng.pick(world.servers()).id();
            boolean toAnybody = rng.oneIn(2);
            coordinatorEpoch
                    .process()
                    .run(() -> {
                        if (toAnybody) {
                            coordinatorEpoch.coordinator().resign("forced by the nemesis");
                        } else {
                            order(coordinatorEpoch, to);
                        }
                    });
        }
    }

    private void replaceDevice(Server server) {
        if (mayLoseDevice(server)) {
            server.replaceDevice();
            restartLater(server);
        }
    }

    /**
     * Whether every extent on this server has another in-sync mirror that is not about to be
     * removed. The last good copy is never destroyed.
     */
    boolean mayLoseDevice(Server server) {
        if (world.metadata().setsMayShrink() || overrideScenario.goesOn()) {
            return false;
        }
        for (ExtentRow row : world.rows()) {
            boolean here =
                    row.inSync().stream()
                            .anyMatch(m -> world.location(m).server().equals(server.id()));
            long elsewhere =
                    world.trustedMembers(row.id()).stream()
                            .filter(m -> !world.location(m.id()).server().equals(server.id()))
                            .count();
            if (here && elsewhere == 0) {
                return false;
            }
        }
        return true;
    }

    /** Corrupts one copy of a block that has another good copy. */
    private void rot() {
        ExtentRow row = rng.pick(world.rows());
        List<ModelMirror> members = world.trustedMembers(row.id());
        if (members.size() < 2) {
            return;
        }
        ModelMirror victim = rng.pick(members);
        List<Integer> blocks = new ArrayList<>();
        for (int block = 0; block < victim.blocks(); block++) {
            if (victim.cell(block).hasData() && !rottenSomewhere(row, block)) {
                blocks.add(block);
            }
        }
        if (!blocks.isEmpty()) {
            int block = rng.pick(blocks);
            victim.rot(block, true);
            world.watch().damaged(victim, block);
        }
    }

    private boolean rottenSomewhere(ExtentRow row, int block) {
        for (MirrorId mirror : row.mirrors()) {
            if (world.stored(mirror).filter(m -> m.cell(block).rotten()).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Ends all faults: starts the stopped servers and repairs everything that is broken. */
    void relent() {
        over = true;
        overrideScenario.relent();
        versionDamage.relent();
        slowDisks.relent();
        world.impairedServers().relent();
        world.metadata().balancing().relent();
        world.trace().add("nemesis", "relents");
        world.network().mendAll();
        world.network().slowest(Nanos.millis(2));
        world.metadata().down(false);
        world.metadata().lossPercent(0);
        world.metadata().latePercent(MetadataGroup.LATE_PERCENT);
        for (Server server : world.servers()) {
            server.cutFromMetadata(false);
            boolean goesOn =
                    server.number() == 0
                            && world.servers().size() > world.setup().mirrors()
                            && rng.oneIn(3);
            world.metadata().own(new Command.DrainServer(server.id(), goesOn));
            server.clock().gain(rng.between(-DRIFT_MILLIONTHS, DRIFT_MILLIONTHS));
            server.device().slowness(1);
            server.device().stall(0);
            server.device().roomAgain();
            server.device().heal();
            if (server.device().broken()) {
                bounce(server);
            }
            server.start();
            server.process().ifPresent(ServerProcess::thaw);
        }
    }
}
