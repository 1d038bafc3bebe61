package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.ExtentRow;
import java.util.List;
import java.util.Optional;

/**
 * One simulation run. Its phases are: faults under load; recovery without faults; in some runs, a
 * reboot in maintenance mode; load without the metadata group (P9); load with full devices (P8);
 * draining until the cluster is quiet; reading the snapshots; and, in some runs, lasting faults
 * under which health is compared with what clients get, a power cut of the whole site, or changes
 * of a volume's owner.
 */
final class Simulation {

    /**
     * The outcome of a run.
     *
     * @param seed the run's seed
     * @param violation the violation, if any
     * @param trace the last events before a violation
     * @param virtualNanos its duration in virtual time
     * @param steps the number of events
     * @param answers the number of replies that clients received
     */
    record Outcome(
            long seed,
            Optional<Violation> violation,
            List<String> trace,
            long virtualNanos,
            long steps,
            long answers) {

        boolean clean() {
            return violation.isEmpty();
        }

        /** Describes the violation, the events before it, and how to replay it. */
        String report() {
            if (violation.isEmpty()) {
                return "seed " + seed + " is clean";
            }
            return "%s%nseed %d violates %s%nreplay with: ops/simulate --replay %d"
                    .formatted(
                            String.join(System.lineSeparator(), trace),
                            seed,
                            violation.get().getMessage(),
                            seed);
        }
    }

    private static final int TRACE_LINES = 200;
    private static final String LIVENESS = "liveness";
    private static final String FULL = "P8 full is not a failure";
    private static final long SAMPLE_EVERY = Nanos.millis(50);

    /**
     * This long after the faults end, every volume must serve, and every mirror be in sync unless
     * its backoff lasts longer.
     */
    private static final long RECOVERY_BOUND = Nanos.seconds(25);

    /**
     * The time for a slow disk to work off its queue, and for a mirror to join after its backoff.
     */
    private static final long SETTLING = Nanos.seconds(3);

    /** The longest time until a server notices that another has lost power. */
    private static final long LATE_NEWS = Nanos.millis(3200);

    /** The longest request latency while only the metadata group is down. */
    private static final long P9_BOUND = Nanos.seconds(1);

    /** The longest time that a handover takes without faults, retries included. */
    private static final long HANDOVER_TIME = Nanos.seconds(2);

    /** The longest request latency while devices are full, or just after. */
    private static final long P8_BOUND = Nanos.seconds(1);

    private final long seed;
    private final World world;
    private final EventQueue eventQueue;
    private final Nemesis nemesis;
    private final MaintenanceOperator operator;

    private Simulation(long seed, BugInjector injector, int traceLines) {
        this.seed = seed;
        this.world = new World(seed, injector, traceLines);
        this.eventQueue = world.eventQueue();
        this.nemesis = new Nemesis(world);
        this.operator = new MaintenanceOperator(world);
    }

    static Outcome run(long seed, BugInjector injector) {
        return run(seed, injector, TRACE_LINES);
    }

    /** Runs a seed, and keeps this many of the last events for the report of a violation. */
    static Outcome run(long seed, BugInjector injector, int traceLines) {
        return new Simulation(seed, injector, traceLines).run();
    }

    private Outcome run() {
        Optional<Violation> violation = Optional.empty();
        try {
            begin();
            eventQueue.runUntil(world.setup().faultsFor());
            nemesis.relent();
            operator.relent();
            recover();
            if (world.idlePeriod().lasts()) {
                world.idlePeriod().end();
                recover(); // some faults show only under load
            }
            operator.reboot(() -> unserved(Nanos.millis(200)).isEmpty(), this::recover);
            world.snapshotter().stop();
            surviveWithoutMetadata();
            surviveFullDevices();
            becomeQuiet();
            new AnyServerServes(world).check();
            new Linearizability(world).check();
            new ChangedBlocksAreExact(world).check();
            new HealthIsTrue(world).check();
            new P5SitePowerCut(world).check();
            new ReleasedOwnerIsFenced(world).check();
        } catch (Violation found) {
            violation = Optional.of(found);
        } catch (RuntimeException broken) { // an exception counts as a violation
            Violation found = new Violation("exception", broken.toString());
            found.initCause(broken);
            violation = Optional.of(found);
        }
        List<String> trace = violation.isPresent() ? world.trace().text() : List.of();
        return new Outcome(
                seed, violation, trace, eventQueue.now(), eventQueue.steps(), world.completions());
    }

    private void begin() {
        world.trace().add("run", world.setup());
        world.metadata().begin();
        world.servers().forEach(Server::start);
        world.clients().forEach(Client::connect);
        nemesis.begin();
        operator.begin();
        world.idlePeriod().plan(world.rng().split(), world.setup().faultsFor());
        world.snapshotter().begin();
        sample();
    }

    private void sample() {
        world.watch().sampled();
        eventQueue.after(SAMPLE_EVERY, this::sample);
    }

    private void recover() {
        long start = eventQueue.now();
        long bound = start + RECOVERY_BOUND;
        long wellSince = start;
        while (eventQueue.now() - wellSince < LATE_NEWS) {
            eventQueue.runUntil(eventQueue.now() + Nanos.millis(100));
            if (eventQueue.now() - start < SETTLING) {
                bound = Math.max(bound, world.slowBackoffs().end() + SETTLING);
            }
            world.allIsWell(recovered());
            if (!world.allIsWell()) {
                wellSince = eventQueue.now();
                boolean serving = unserved(Nanos.millis(200)).isEmpty();
                if (wellSince > (serving ? bound : start + RECOVERY_BOUND)) {
                    throw new Violation(LIVENESS, "not recovered: " + world.rows() + unserved(0));
                }
            }
        }
    }

    private boolean recovered() {
        for (ExtentRow row : world.rows()) {
            if (row.inSync().size() < row.mirrors().size()
                    || row.mirrors().size() != world.setup().mirrors()
                    || row.mirrors().stream().anyMatch(world::drains)) {
                return false;
            }
        }
        return unserved(Nanos.millis(200)).isEmpty();
    }

    /** Clients that are not attached, or have waited for longer than {@code bound}. */
    private List<String> unserved(long bound) {
        return world.clients().stream()
                .filter(client -> client.clientConnection().isEmpty() || waitsFor(client) > bound)
                .map(client -> client + " waits " + Nanos.text(waitsFor(client)))
                .toList();
    }

    /** For how long the oldest request of a client has waited. */
    private long waitsFor(Client client) {
        long longest = 0;
        for (Lane lane : client.lanes()) {
            long since = lane.waitingSince().orElse(eventQueue.now());
            longest = Math.max(longest, eventQueue.now() - since);
        }
        return longest;
    }

    /** Starts the handovers that are due, and returns at a random point of their progress. */
    private void beginHandovers() {
        for (Server server : world.servers()) {
            server.process().ifPresent(process -> process.run(process::followClients));
        }
        eventQueue.runUntil(eventQueue.now() + new SeededRandom(seed).between(0, Nanos.millis(40)));
    }

    private void surviveWithoutMetadata() {
        if (seed % 2 == 0) {
            beginHandovers();
        }
        long began = eventQueue.now();
        long before = world.completions();
        world.metadata().down(true);
        serveFor(Nanos.seconds(3), P9_BOUND, "P9 no metadata needed");
        if (world.completions() == before) {
            throw new Violation("P9 no metadata needed", "nothing was answered");
        }
        world.metadata().down(false);
        world.becameCalm();
        if (world.leaseFollowedSince(began - HANDOVER_TIME)) {
            // The outage may have delayed that handover. It must end before the next phase. If a
            // third server takes the lease, clients need the metadata group to find that server,
            // so the bound holds only if the group answers in less time than the bound.
            world.metadata().latePercent(0);
            serveFor(HANDOVER_TIME, P9_BOUND, "P9 no metadata needed");
            world.metadata().latePercent(MetadataGroup.LATE_PERCENT);
        }
    }

    /** Full devices must change neither a lease nor an in-sync set. */
    private void surviveFullDevices() {
        List<Long> epochs = leaseEpochs();
        List<List<MirrorId>> inSync = inSync();
        SeededRandom rng = new SeededRandom(seed);
        // The reserve must cover the changes in flight, and a clone copies whole pages.
        int copied = world.setup().clones() ? world.setup().volumes() * Blocks.PER_PAGE : 0;
        long margin = (long) ModelDevice.MARGIN + copied;
        world.servers().forEach(s -> s.device().room(rng.between(0, 4), margin));
        serveFor(Nanos.millis(1500), P8_BOUND, FULL);
        world.servers().forEach(s -> s.device().roomAgain());
        serveFor(Nanos.millis(1500), P8_BOUND, FULL);
        if (!leaseEpochs().equals(epochs) || !inSync().equals(inSync)) {
            throw new Violation(FULL, "the lease or a set changed: " + world.rows());
        }
    }

    private List<Long> leaseEpochs() {
        return world.volumes().stream().map(volume -> world.leaseEpoch(volume.id())).toList();
    }

    private List<List<MirrorId>> inSync() {
        return world.rows().stream().map(ExtentRow::inSync).toList();
    }

    /** Every client is attached and gets its answers within {@code bound}. */
    private void serveFor(long time, long bound, String promise) {
        long until = eventQueue.now() + time;
        while (eventQueue.now() < until) {
            eventQueue.runUntil(eventQueue.now() + Nanos.millis(250));
            List<String> unserved = unserved(bound);
            if (!unserved.isEmpty()) {
                throw new Violation(promise, "not served: " + unserved);
            }
        }
    }

    private void becomeQuiet() {
        world.clients().forEach(Client::stop);
        long bound = eventQueue.now() + Nanos.seconds(3);
        while (!world.clients().stream().allMatch(Client::idle)) {
            if (eventQueue.now() > bound) {
                throw new Violation(LIVENESS, "requests without an answer: " + unserved(0));
            }
            eventQueue.runUntil(eventQueue.now() + Nanos.millis(50));
        }
        eventQueue.runUntil(eventQueue.now() + Nanos.millis(500));
        world.watch().sampled();
        world.watch().quiet();
    }
}
