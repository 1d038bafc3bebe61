package io.ashlar.dataplane.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.ExtentRow;
import org.junit.jupiter.api.Test;

/** Simulates clusters whose servers are only slow, and checks that no in-sync set changes. */
final class BusyServersTest {

    private static final int SEEDS = 20;
    private static final int ROUNDS = 5;

    @Test
    void noMirrorLeavesForAPauseOfAServer() {
        int tried = 0;
        for (long seed = 1; tried < SEEDS; seed++) {
            World world = new World(seed, BugInjector.NONE, 1);
            if (world.setup().slowLimit().toMillis() >= 2000) {
                tried++;
                pauseServers(world);
            }
        }
    }

    private static void pauseServers(World world) {
        world.metadata().begin();
        world.metadata().latePercent(0);
        world.servers().forEach(Server::start);
        world.clients().forEach(Client::connect);
        SeededRandom rng = new SeededRandom(world.seed());
        for (int round = 0; round < ROUNDS; round++) {
            int number = (int) rng.between(0, world.setup().servers() - 1);
            ServerProcess process = world.servers().get(number).process().orElseThrow();
            process.freeze();
            runInSync(world, rng.between(Nanos.millis(500), Nanos.millis(900)));
            process.thaw();
            runInSync(world, Nanos.millis(600));
        }
        assertTrue(world.completions() > 0, "nothing was answered in seed " + world.seed());
    }

    /** Samples often, because a removed mirror rejoins quickly. */
    private static void runInSync(World world, long nanos) {
        EventQueue eventQueue = world.eventQueue();
        long until = eventQueue.now() + nanos;
        while (eventQueue.now() < until) {
            eventQueue.runUntil(eventQueue.now() + Nanos.millis(5));
            for (ExtentRow row : world.rows()) {
                // During a move, the old or the new mirror is surplus.
                int required = row.mirrors().size() - (row.move().isPresent() ? 1 : 0);
                assertTrue(
                        row.inSync().size() >= required, () -> "seed " + world.seed() + ": " + row);
            }
        }
    }
}
