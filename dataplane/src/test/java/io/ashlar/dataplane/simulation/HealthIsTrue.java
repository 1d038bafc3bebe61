package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FailureTolerance;
import io.ashlar.metadata.model.SpaceLimits;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Compares the leader's health with what a new client gets, in one run in three. It injects faults
 * that last, and waits until nothing changes any more. Then, for each volume:
 *
 * <ul>
 *   <li>it can be read and written exactly if it is called so, and nothing is unknown;
 *   <li>each fault names servers on which that fault really exists;
 *   <li>it survives the failure of as many servers as it claims to, chosen by the checker;
 *   <li>if it waits after a power loss, the override of {@code ashlar resume} makes it readable.
 * </ul>
 */
final class HealthIsTrue {

    private static final String NAME = "health is true";

    /** Longer than a session, and than the delay of a repair. */
    private static final long QUIET = Nanos.seconds(7);

    private static final long SETTLE_BOUND = Nanos.seconds(120);

    private final World world;
    private final EventQueue eventQueue;
    private final SeededRandom rng;
    private final Probe probe;

    HealthIsTrue(World world) {
        this.world = world;
        this.eventQueue = world.eventQueue();
        this.rng = new SeededRandom(world.seed() ^ 0x4EA17);
        this.probe = new Probe(world, rng.split());
    }

    void check() {
        if (!rng.oneIn(3) || world.metadata().balancing().enabled()) {
            return;
        }
        world.beginHealthCheck();
        world.metadata().latePercent(0);
        for (Client client : world.clients()) {
            if (client instanceof SinglePathClient single && !rng.oneIn(4)) {
                single.leave();
            }
        }
        world.volumes().forEach(probe::run);
        eventQueue.runUntil(eventQueue.now() + rng.between(0, Nanos.seconds(2)));
        strike();
        // A probe causes a takeover, which could repair what makes the claim false.
        if (rng.oneIn(2)) {
            world.volumes().forEach(this::compare);
        }
        failWorstServers(rng.pick(world.volumes()));
        world.volumes().forEach(this::compare);
        world.volumes().forEach(this::resume);
    }

    private void strike() {
        boolean site = rng.oneIn(3);
        List<Server> returning = new ArrayList<>();
        for (Server server : world.servers()) {
            if (site || rng.oneIn(4)) {
                server.losePower();
                if (!rng.oneIn(3)) {
                    returning.add(server);
                }
            } else if (rng.oneIn(6)) {
                server.crash();
            }
            if (rng.oneIn(8)) {
                server.device().room(0, ModelDevice.MARGIN);
            }
        }
        for (Server server : returning) {
            eventQueue.runUntil(eventQueue.now() + rng.between(0, Nanos.seconds(1)));
            server.start();
        }
        settle();
        Server victim = rng.pick(world.servers());
        if (rng.oneIn(5) && victim.process().isPresent()) {
            victim.device().fail();
            world.metadata()
                    .own(new Command.ReportDevice(victim.id(), victim.device().device(), true));
            settle();
        }
    }

    private void settle() {
        long bound = eventQueue.now() + SETTLE_BOUND;
        List<?> before = List.of();
        for (long since = eventQueue.now(); eventQueue.now() - since < QUIET; ) {
            eventQueue.runUntil(eventQueue.now() + Nanos.seconds(1));
            List<?> now =
                    List.of(
                            world.volumes().stream().map(this::condition).toList(),
                            world.rows().stream().map(ExtentRow::mirrors).toList());
            since = now.equals(before) ? since : eventQueue.now();
            before = now;
            if (eventQueue.now() > bound) {
                throw new Violation(NAME, "it does not settle: " + now);
            }
        }
    }

    private VolumeCondition condition(Volume volume) {
        Query query = new Query.ShowConditions(List.of(volume.id()));
        Answer answer = world.injector().told(query, world.metadata().catalog().ask(query));
        return ((Answer.Conditions) answer).conditions().getFirst();
    }

    private void compare(Volume volume) {
        VolumeCondition claimed = condition(volume);
        world.trace().add("health", claimed);
        claimed.faults().forEach(fault -> checkCause(claimed, fault));
        Probe.Access access = probe.run(volume);
        // The probe's takeover may have resynced a mirror, and so have ended a fault.
        VolumeCondition after = condition(volume);
        if (!agrees(access.read(), claimed.readable(), after.readable())
                || !agrees(access.written(), claimed.writable(), after.writable())) {
            throw new Violation(NAME, claimed + ", but a client finds " + access);
        }
        if (claimed.readable() == Verdict.YES && claimed.tolerance().isEmpty()) {
            throw new Violation(NAME, "the tolerance is unknown: " + claimed);
        }
        if (claimed.readable() == Verdict.YES
                && claimed.fault(VolumeFault.Kind.SUSPECT).isPresent()) {
            settle(); // the leader learns of the probe's resync only with the next heartbeat
        }
    }

    private static boolean agrees(boolean works, Verdict claimed, Verdict after) {
        return switch (claimed) {
            case YES -> works;
            case NO -> !works || after == Verdict.YES;
            case UNKNOWN -> false;
        };
    }

    private void checkCause(VolumeCondition claimed, VolumeFault fault) {
        var servers = fault.servers().stream().map(world::server);
        boolean suspect =
                fault.mirrors().stream()
                        .allMatch(mirror ->
                                world.stored(mirror)
                                        .filter(m -> m.standing().suspect())
                                        .isPresent());
        boolean real =
                switch (fault.kind()) {
                    case NO_MIRROR -> servers.noneMatch(HealthIsTrue::works);
                    case POWER_LOSS -> suspect && servers.noneMatch(HealthIsTrue::works);
                    case SUSPECT -> suspect;
                    case DEVICE_FULL ->
                            servers.allMatch(
                                    server -> server.device().roomBytes() < SpaceLimits.FULL_BYTES);
                    case TOO_FEW_COPIES ->
                            world.volume(claimed.volume()).extents().stream()
                                    .anyMatch(extent ->
                                            holders(extent).size() < world.setup().minCopies());
                    default -> false; // no such fault is injected
                };
        if (!real) {
            throw new Violation(NAME, "no such fault exists: " + fault);
        }
    }

    private static boolean works(Server server) {
        return server.process().isPresent() && !server.device().broken();
    }

    /** Returns the servers on which an extent really has a usable mirror. */
    private List<Server> holders(ExtentId extent) {
        return world.trustedMembers(extent).stream()
                .map(mirror -> world.serverOf(mirror.id()))
                .filter(HealthIsTrue::works)
                .distinct()
                .toList();
    }

    /** Fails as many servers as the volume claims to survive, those of its weakest extent first. */
    private void failWorstServers(Volume volume) {
        VolumeCondition claimed = condition(volume);
        FailureTolerance tolerance = claimed.tolerance().orElse(null);
        if (tolerance == null || tolerance.reads() == 0) {
            return;
        }
        boolean writes =
                claimed.writable() == Verdict.YES && tolerance.writes() > 0 && rng.oneIn(2);
        List<Server> worst =
                new ArrayList<>(
                        volume.extents().stream()
                                .map(this::holders)
                                .min(Comparator.comparingInt(List::size))
                                .orElseThrow());
        Collections.rotate(worst, rng.below(world.servers().size()));
        world.servers().stream().filter(HealthIsTrue::works).forEach(worst::add);
        List<Server> failed =
                worst.stream()
                        .distinct()
                        .limit(writes ? tolerance.writes() : tolerance.reads())
                        .toList();
        world.trace().add("health", claimed + " loses " + failed);
        failed.forEach(rng.oneIn(2) ? Server::crash : Server::losePower);
        settle();
        Probe.Access access = probe.run(volume);
        if (!access.read() || (writes && !access.written())) {
            throw new Violation(
                    NAME, claimed + ", but without " + failed + " a client finds " + access);
        }
        settle();
    }

    private void resume(Volume volume) {
        VolumeCondition waiting = condition(volume);
        Optional<VolumeFault> fault = waiting.fault(VolumeFault.Kind.POWER_LOSS);
        if (fault.isEmpty() || waiting.fault(VolumeFault.Kind.NO_MIRROR).isPresent()) {
            return;
        }
        for (MirrorId mirror : fault.get().mirrors()) {
            ExtentRow row = world.row(world.extentOf(mirror));
            var override =
                    new Command.OverrideInSync(
                            row.id(),
                            row.setVersion(),
                            mirror,
                            "op",
                            "resume",
                            1,
                            Command.OverrideInSync.Loss.FLUSHED_WRITES);
            if (!(world.metadata()
                            .own(override.accepting(Command.OverrideInSync.Loss.UNFLUSHED_WRITES))
                    instanceof Answer.Done)) {
                throw new Violation(NAME, "the override is refused: " + waiting);
            }
        }
        settle();
        if (condition(volume).readable() != Verdict.YES) {
            throw new Violation(NAME, "not resumed: " + condition(volume));
        }
        compare(volume);
    }
}
