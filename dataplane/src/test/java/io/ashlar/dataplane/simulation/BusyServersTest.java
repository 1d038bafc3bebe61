package io.ashlar.dataplane.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.ExtentRow;
import org.junit.jupiter.api.Test;

/** Whole clusters whose servers are only late: no in-sync set changes. */
final class BusyServersTest {

    private static final int SEEDS = 20;
    private static final int ROUNDS = 5;

    @Test
    void noMirrorLeavesForAPauseOfAServer() {
        int tried = 0;
        for (long seed = 1; tried < SEEDS; seed++) {
            World world = new World(seed, Plant.NONE, 1);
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
        Chance chance = new Chance(world.seed());
        for (int round = 0; round < ROUNDS; round++) {
            int number = (int) chance.between(0, world.setup().servers() - 1);
            Life life = world.servers().get(number).life().orElseThrow();
            life.freeze();
            runInSync(world, chance.between(Nanos.millis(500), Nanos.millis(900)));
            life.thaw();
            runInSync(world, Nanos.millis(600));
        }
        assertTrue(world.completions() > 0, "nothing was answered in seed " + world.seed());
    }

    /** Samples often, because a mirror that has left is soon back. */
    private static void runInSync(World world, long nanos) {
        Agenda agenda = world.agenda();
        long until = agenda.now() + nanos;
        while (agenda.now() < until) {
            agenda.runUntil(agenda.now() + Nanos.millis(5));
            for (ExtentRow row : world.rows()) {
                assertEquals(row.mirrors().size(), row.inSync().size(), "seed " + world.seed());
            }
        }
    }
}
